extension StatusPage {
    /// The progress of a key's replacement; empty while all nodes have one and the same key.
    var keyLines: [String] { clusterKeyLines + nodes.compactMap(dataKeyLine) }

    private var clusterKeyLines: [String] {
        let ids = Set(nodes.flatMap { $0.clusterKeys ?? [] })
        guard ids.count > 1 else { return [] }
        return ids.sorted().map { id in
            let roles: [(words: String, applies: ([String]) -> Bool)] = [
                ("active on", { $0.first == id }), ("accepted by", { $0.dropFirst().contains(id) }),
                ("missing on", { !$0.isEmpty && !$0.contains(id) }), ("no answer from", { $0.isEmpty }),
            ]
            let parts = roles.compactMap { role in
                let names = nodes.filter { role.applies($0.clusterKeys ?? []) }.map(\.name)
                return names.isEmpty ? nil : "\(role.words) \(NameList.text(names))"
            }
            return "Cluster key \(id): \(parts.joined(separator: "; "))."
        }
    }

    private func dataKeyLine(_ node: NodeReport) -> String? {
        guard let keys = node.dataKeys, keys.count > 1, let active = keys[0] else { return nil }
        let old = keys.dropFirst().map { $0.map { "key \($0)" } ?? "no key" }
        return "\(node.name) is encrypting its log with data key \(active). Parts still use \(NameList.text(old))."
    }
}
