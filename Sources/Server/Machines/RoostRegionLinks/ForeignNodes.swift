import RoostCore
import RoostMessages
import RoostRing

/// What a node's shards have been told about the nodes of one other region.
struct ForeignNodes: Sendable {
    private struct Path: Sendable {
        let reported: ReachedNode
        /// The shards' number for it. Two doors may use the same number, so theirs cannot serve.
        let route: UInt64
    }

    private(set) var members: [Member] = []
    private var boots: [NodeID: BootCounter] = [:]
    /// The door's route for each route that is still valid.
    private(set) var doorRoutes: [UInt64: UInt64] = [:]
    private var epoch: Epoch = 0
    private var paths: [NodeID: Path] = [:]
    private var lastRoute: UInt64 = 0

    var reachesMajority: Bool { 2 * paths.count > members.count }

    func path(to node: NodeID) -> ReachedNode? { paths[node]?.reported }

    /// A new door may have an older ring than the last one.
    mutating func adopt(_ record: EpochRecord, into actions: inout [RegionAction]) {
        guard record.number > epoch else { return }
        epoch = record.number
        keep(only: record.members, into: &actions)
        actions.append(.tell(.ring(RingTable(record))))
    }

    mutating func keep(only next: [Member], into actions: inout [RegionAction]) {
        let staying: Set<NodeID> = Set(next.map(\.id))
        for member in members where !staying.contains(member.id) {
            dropPath(to: member.id, into: &actions)
            boots[member.id] = nil
            actions.append(.tell(.restarted(member.id)))
        }
        members = next
    }

    /// Takes the door's list; an empty one when the link has ended.
    mutating func reach(_ list: [ReachedNode], into actions: inout [RegionAction]) {
        let reported: [NodeID: ReachedNode] = Dictionary(list.map { ($0.node, $0) }) { first, _ in first }
        for node in members.map(\.id) where reported[node] != path(to: node) {
            dropPath(to: node, into: &actions)
            guard let entry = reported[node] else { continue }
            if let known = boots.updateValue(entry.boot, forKey: node), known < entry.boot {
                actions.append(.tell(.restarted(node)))
            }
            lastRoute += 1
            paths[node] = Path(reported: entry, route: lastRoute)
            doorRoutes[lastRoute] = entry.route
            actions.append(.tell(.reachable(node, route: lastRoute, capabilities: entry.capabilities)))
        }
    }

    private mutating func dropPath(to node: NodeID, into actions: inout [RegionAction]) {
        guard let path = paths.removeValue(forKey: node) else { return }
        doorRoutes[path.route] = nil
        actions.append(.tell(.unreachable(node)))
    }
}
