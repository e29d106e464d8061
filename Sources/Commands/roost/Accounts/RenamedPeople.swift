import RoostAPI
import RoostAdmin
import RoostConnection
import RoostOperator

/// Finds the accounts that an update misses because a directory has given their people other names.
struct RenamedPeople {
    private static let namesMax: Int = 20

    /// The numbers of the rows of leavers and of new accounts. A row that was sent may lack its taken mobile number.
    private var rows: Set<Int> = []
    /// By the display name that a row has replaced: the name may have gone to a newcomer.
    private var reused: [String: Set<String>] = [:]

    mutating func add(_ result: AccountImport.Outcome, of entry: UserSheet.Entry) {
        if entry.user.disabled || result.result == .created { rows.insert(entry.number) }
        for change in result.changes ?? [] where change.field == "displayName" {
            reused[change.from.lowercased(), default: []].insert(entry.user.name)
        }
    }

    /// The notes name the active accounts that may be these people's. `accounts` is empty if none were listed.
    func search(_ sheet: UserSheet, asking node: NodeOption) async -> (notes: [String], accounts: [ListedAccount]) {
        guard !rows.isEmpty else { return ([], []) }
        do {
            // A report with links waits for this.
            let accounts: [ListedAccount] = try await node.find().access.resources(answerSeconds: 20).accounts()
            return (notes(on: sheet, among: accounts, scope: await RegionRemarks(node: node).scope()), accounts)
        } catch {
            return (["Not checked: whether somebody has an active account under another name. \(error)"], [])
        }
    }

    private func notes(on sheet: UserSheet, among accounts: [ListedAccount], scope: String?) -> [String] {
        let listed: Set<String> = Set(sheet.rows.map(\.user.name))
        let others: [ListedAccount] = accounts.filter { $0.state == "active" && !listed.contains($0.user) }
        var holders: [String: Set<String>] = reused
        for account in others {
            for mark in Self.marks(account.displayName, account.email, account.mobile) {
                holders[mark, default: []].insert(account.user)
            }
        }
        var notes: [String] = []
        for row in sheet.rows where rows.contains(row.number) {
            let marks: [String] = Self.marks(row.user.displayName, row.user.email, row.user.mobile)
            notes += Set(marks.flatMap { holders[$0] ?? [] }).sorted().prefix(Self.namesMax).map { note(row, $0) }
        }
        if let scope { notes.append("The import has searched for accounts under other names. \(scope)") }
        guard sheet.rows.contains(where: \.user.disabled), !others.isEmpty else { return notes }
        let names: String = NameList.abridged(others.map(\.user), to: Self.namesMax)
        let all: String = others.count > Self.namesMax ? ": roost user list has all accounts." : "."
        return notes + ["These accounts have no good row, and stay active: \(names). Look for leavers there\(all)"]
    }

    private func note(_ row: UserSheet.Entry, _ name: String) -> String {
        let advice: String = row.user.disabled ? "" : "wait until they use the new account, and "
        return "row \(row.number) (\(row.user.name)): the account \(name) has had the same display name, address or "
            + "number, and stays active. If the person is the same, \(advice)run roost user disable \(name)"
    }

    private static func marks(_ texts: String?...) -> [String] {
        texts.compactMap { $0?.lowercased() }.filter { !$0.isEmpty }
    }
}
