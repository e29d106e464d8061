import RoostAPI
import RoostConnection
import RoostOperator

/// Rows that disable, and have found no account. Directories rename a leaver, whose account then has no row.
struct MissedLeavers {
    private static let namesMax: Int = 20

    let rows: [UserSheet.Entry]
    let sheet: UserSheet

    /// Names the active accounts that may be theirs.
    func notes(asking resources: NodeResources) async -> [String] {
        guard !rows.isEmpty else { return [] }
        let head: String = "Rows that disable, but have changed no earlier account: \(rows.count)."
        let listed: Set<String> = Set(sheet.rows.map(\.user.name))
        let others: [ListedAccount]
        do {
            others = try await resources.accounts().filter { $0.state == "active" && !listed.contains($0.user) }
        } catch {
            return ["\(head) An account under another name stays active, and the search for one has failed: \(error)"]
        }
        guard !others.isEmpty else { return [] }
        var holders: [String: Set<String>] = [:]
        for account in others {
            for mark in Self.marks(account.displayName, account.email, account.mobile) {
                holders[mark, default: []].insert(account.user)
            }
        }
        let likely: [String] = rows.flatMap { (row: UserSheet.Entry) -> [String] in
            let marks: [String] = Self.marks(row.user.displayName, row.user.email, row.user.mobile)
            return Set(marks.flatMap { holders[$0] ?? [] }).sorted().prefix(Self.namesMax).map { name in
                "row \(row.number) (\(row.user.name)): the account \(name) has the same display name, address or "
                    + "number, and stays active. If the person is the same, run roost user disable \(name)"
            }
        }
        let names: String = others.prefix(Self.namesMax).map(\.user).joined(separator: ", ")
        let rest: String = others.count > Self.namesMax ? " and \(others.count - Self.namesMax) more" : ""
        return likely + ["\(head) These accounts have no row, and stay active: \(names)\(rest)."]
    }

    private static func marks(_ texts: String?...) -> [String] {
        texts.compactMap { $0?.lowercased() }.filter { !$0.isEmpty }
    }
}
