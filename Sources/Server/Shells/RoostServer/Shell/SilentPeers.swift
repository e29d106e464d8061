import RoostCore

/// Finds the nodes that this one reaches, but that have no link back: its `advertise` is wrong, or a firewall lets
/// connections pass one way. A link carries messages one way only, so their answers cannot arrive.
///
/// It counts rounds and not time, so a pause of this process makes nobody silent.
package struct SilentPeers: Sendable {
    /// Five seconds, or ten heartbeats. A node dials again sooner.
    package static let roundsMax: Int = 20

    private var rounds: [NodeID: Int] = [:]

    package init() {}

    package var nodes: Set<NodeID> { Set(rounds.filter { $0.value >= Self.roundsMax }.keys) }

    /// Ends a round, in which the heartbeats of `heard` have arrived. Returns whether `nodes` has changed.
    package mutating func endRound(linked: [NodeID], heard: Set<NodeID>) -> Bool {
        let (before, earlier): (Set<NodeID>, [NodeID: Int]) = (nodes, exchange(&rounds, with: [:]))
        for node in linked where !heard.contains(node) { rounds[node] = earlier[node, default: 0] + 1 }
        return nodes != before
    }
}
