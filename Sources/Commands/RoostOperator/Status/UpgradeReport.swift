/// The versions of a cluster and its members, from `GET /admin/v1/upgrade`.
public struct UpgradeReport: Codable, Sendable {
    private struct Member: Codable, Sendable {
        let name: String
        let answers: Bool
        let release: String?
        let lowest: Int?
        let highest: Int?
        let capabilities: [String]?

        var row: [String] {
            let versions = [lowest, highest].map { version in version.map { "\($0)" } ?? "-" }
            return [name, answers ? "yes" : "no", release ?? "-"] + versions
        }
    }

    /// The cluster's version.
    public let clusterVersion: Int
    /// The version to which the cluster can be raised now; `nil` if there is none.
    public let canFinalizeTo: Int?
    private let members: [Member]

    /// The output of `roost upgrade status`. `suffix` makes a suggested command ask the same node.
    public func lines(suffix: String) -> [String] {
        let table = TextTable(["NODE", "ANSWERS", "RELEASE", "LOWEST", "HIGHEST"], members.map(\.row))
        let head = table.lines + ["", "The cluster has version \(clusterVersion)."]
        guard let canFinalizeTo else {
            return head + [obstacle(suffix: suffix) ?? "No member supports a higher one: there is nothing to finalize."]
        }
        // Release 0.1 reads no later log, and a release writes only the formats of the versions that it speaks.
        let canReturn = clusterVersion > 5 && members.allSatisfy { $0.lowest ?? .max <= clusterVersion }
        let step = canReturn ? "You can return to the old release until you run:" : "To finish the upgrade, run:"
        return head + [
            "All members support version \(canFinalizeTo). \(step)",
            "  roost upgrade finalize\(suffix)",
        ]
    }

    /// What an operator must do before finalizing; `nil` if nothing.
    public func obstacle(suffix: String) -> String? {
        let silent = members.filter { !$0.answers }.map(\.name)
        guard silent.isEmpty else {
            return "No answer from \(NameList.text(silent)). All members must run: see roost status\(suffix)"
        }
        let newest = members.compactMap(\.highest).max() ?? clusterVersion
        let behind = members.filter { $0.highest != newest }.map(\.name)
        guard let next = behind.first else { return nil }
        return """
            Version \(newest) needs the new release on \(NameList.text(behind)). Restart \(next) with it once this \
            succeeds: roost node safe-to-stop \(next)\(suffix)
            """
    }
}
