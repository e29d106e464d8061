/// One node's link to another region.
package struct RegionLinkFigures: Codable, Sendable {
    package let name: String
    /// The address of the node at the other end; `nil` while the link is down.
    package var door: String?
    /// 0 if the node has not reached the region since its start.
    package var members: Int = 0
    package var reached: Int = 0
    package var roundTripMs: Double?
    /// Operations and groups that wait for the region.
    package var waiting: Int = 0
    /// Why the node reaches no majority there.
    package var reason: String?

    package init(name: String) {
        self.name = name
    }

    var numbers: [Double] { [Double(members), Double(reached), Double(waiting), roundTripMs ?? 0] }
}

/// A region that is being closed.
package struct RegionClosing: Codable, Sendable {
    let region: String
    let into: String
    let isEmpty: Bool

    package init(region: String, into: String, isEmpty: Bool) {
        (self.region, self.into, self.isEmpty) = (region, into, isEmpty)
    }
}

/// Another region, as the nodes of this one see it.
package struct RegionFigures: Codable, Sendable {
    package let name: String
    /// `linked`, `partly linked` or `cut off`.
    package let state: String
    package let members: Int
    /// The most members that any node reaches.
    package let reached: Int
    /// The median of the nodes.
    package let roundTripMs: Double?
    package let waiting: Int
    /// The nodes of this region that reach no majority there.
    package let unlinked: [String]
    /// Their most frequent reason.
    package let reason: String?

    var isCutOff: Bool { state == "cut off" }

    /// Sorted by name; `nil` without other regions.
    static func all(of nodes: [OverviewNode]) -> [RegionFigures]? {
        let links: [(node: String, link: RegionLinkFigures)] = nodes.flatMap { node in
            (node.figures?.regions ?? []).map { (node.name, $0) }
        }
        guard !links.isEmpty else { return nil }
        return Set(links.map(\.link.name)).sorted().map { name in
            RegionFigures(name: name, links.filter { $0.link.name == name })
        }
    }

    private init(name: String, _ links: [(node: String, link: RegionLinkFigures)]) {
        let times: [Double] = links.compactMap(\.link.roundTripMs).sorted()
        let reasons: [String] = links.compactMap(\.link.reason).sorted()
        // A node without a link may have an old ring.
        let best: RegionLinkFigures? = links.map(\.link).max { ($0.reached, $0.members) < ($1.reached, $1.members) }
        self.name = name
        state = reasons.isEmpty ? "linked" : reasons.count < links.count ? "partly linked" : "cut off"
        (members, reached) = (best?.members ?? 0, best?.reached ?? 0)
        roundTripMs = times.isEmpty ? nil : times[(times.count - 1) / 2]
        waiting = links.reduce(0) { $0 + min(max($1.link.waiting, 0), 1 << 32) }
        unlinked = links.filter { $0.link.reason != nil }.map(\.node).sorted()
        let counts: [String: Int] = Dictionary(reasons.map { ($0, 1) }, uniquingKeysWith: +)
        reason = reasons.max { counts[$0, default: 0] < counts[$1, default: 0] }
    }
}
