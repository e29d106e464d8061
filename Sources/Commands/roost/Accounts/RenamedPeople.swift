import RoostAPI
import RoostAdmin
import RoostConnection
import RoostOperator

/// Finds the accounts that an update misses because a directory has given their people other names.
struct RenamedPeople {
    private static let namesMax: Int = 20

    /// Those of leavers and of new accounts.
    private var rows: [UserSheet.Entry] = []
    /// How many rows of leavers are new or bad.
    private var unknown: Int = 0
    /// By the display name that a row has replaced: the name may have gone to a newcomer.
    private var reused: [String: Set<String>] = [:]

    mutating func add(_ result: AccountImport.Outcome, of entry: UserSheet.Entry) {
        if entry.user.disabled || result.result == .created { rows.append(entry) }
        if entry.user.disabled, result.result != .exists { unknown += 1 }
        for change in result.changes ?? [] where change.field == "displayName" {
            reused[change.from.lowercased(), default: []].insert(entry.user.name)
        }
    }

    /// Names the active accounts that may be these people's.
    func notes(on sheet: UserSheet, asking node: NodeOption) async -> [String] {
        guard !rows.isEmpty else { return [] }
        let listed: Set<String> = Set(sheet.rows.map(\.user.name))
        let others: [ListedAccount]
        do {
            // A report with links waits for this.
            others = try await node.find().access.resources(answerSeconds: 20).accounts()
                .filter { $0.state == "active" && !listed.contains($0.user) }
        } catch {
            return ["Not checked: whether somebody has an active account under another name. \(error)"]
        }
        await RegionRemarks(node: node).printScope()
        var holders: [String: Set<String>] = reused
        for account in others {
            for mark in Self.marks(account.displayName, account.email, account.mobile) {
                holders[mark, default: []].insert(account.user)
            }
        }
        let likely: [String] = rows.flatMap { (row: UserSheet.Entry) -> [String] in
            let marks: [String] = Self.marks(row.user.displayName, row.user.email, row.user.mobile)
            return Set(marks.flatMap { holders[$0] ?? [] }).sorted().prefix(Self.namesMax).map { note(row, $0) }
        }
        guard unknown > 0, !others.isEmpty else { return likely }
        let head: String = "Rows that disable, but have changed no earlier account: \(unknown)."
        let names: String = others.prefix(Self.namesMax).map(\.user).joined(separator: ", ")
        let rest: String = others.count > Self.namesMax ? " and \(others.count - Self.namesMax) more" : ""
        return likely + ["\(head) These accounts have no good row, and stay active: \(names)\(rest)."]
    }

    private func note(_ row: UserSheet.Entry, _ name: String) -> String {
        let advice: String = row.user.disabled ? "" : "there are two accounts: after the move, "
        return "row \(row.number) (\(row.user.name)): the account \(name) has had the same display name, address or "
            + "number, and stays active. If the person is the same, \(advice)run roost user disable \(name)"
    }

    private static func marks(_ texts: String?...) -> [String] {
        texts.compactMap { $0?.lowercased() }.filter { !$0.isEmpty }
    }
}
