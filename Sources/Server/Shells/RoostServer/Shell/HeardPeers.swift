import RoostCore

/// The nodes that have a link to this one. A link carries messages one way only, so this node's own links do not show
/// a wrong `advertise`, or a firewall that lets connections pass one way.
///
/// It counts rounds and not time, so a pause of this process forgets nobody.
package struct HeardPeers: Sendable {
    /// Five seconds, or ten heartbeats. A node dials again sooner.
    package static let roundsMax: Int = 20

    private var roundsLeft: [NodeID: Int] = [:]

    package init() {}

    package var nodes: Set<NodeID> { Set(roundsLeft.keys) }

    /// Ends a round, in which the heartbeats of `heard` have arrived. Returns whether `nodes` has changed.
    package mutating func endRound(heard: [NodeID]) -> Bool {
        let before: Set<NodeID> = nodes
        roundsLeft = roundsLeft.compactMapValues { $0 > 1 ? $0 - 1 : nil }
        for node in heard { roundsLeft[node] = Self.roundsMax }
        return nodes != before
    }
}
