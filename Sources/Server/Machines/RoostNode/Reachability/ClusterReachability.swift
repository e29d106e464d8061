import RoostCore
import RoostRing

/// Whether a node reaches enough of the cluster to serve clients.
struct ClusterReachability: Sendable {
    /// How long most slots may lack a majority before clients are sent to other nodes. An owner's restart takes less
    /// time.
    static let gracePeriod = TimeSpan.seconds(5)
    /// While the node is cut off, it sends away new clients this often.
    static let expulsionInterval = TimeSpan.seconds(1)

    private(set) var state = State.seeking
    /// Nodes whose link is up, and those whose link is down. The others are still being dialled.
    private var links: [NodeID: Bool] = [:]
    /// The nodes with a link back to this one: only their answers can arrive. `nil` if all links work both ways.
    var heard: Set<NodeID>?
    /// When to call ``tick(now:)`` next.
    private(set) var nextDeadline = Instant.distantFuture

    /// How well the node is connected.
    enum State: Equatable, Sendable {
        /// Has not reached a majority of the owners of most slots since its start. Can become `whole`.
        case seeking
        /// Reaches a majority of the owners of most slots. Can become `losing`.
        case whole
        /// Has recently lost that majority. Can become `whole`, or `cutOff` after the grace period.
        case losing
        /// Cannot serve clients. Can become `whole`.
        case cutOff
    }

    /// Whether this node serves clients.
    var isEnough: Bool {
        switch state {
        case .whole, .losing: true
        case .seeking, .cutOff: false
        }
    }

    mutating func setLink(to peer: NodeID, isUp: Bool) { links[peer] = isUp }

    /// Whether the node is the first of the owners that is alive, and has a majority of them.
    func isLeader(_ node: NodeID, of owners: Owners) -> Bool {
        // Not by `heard`: at each start, that lacks the first owner until it has dialled.
        owners.isQuorum(places(of: owners, from: node).up) && owners.current.first { links[$0] != false } == node
    }

    private func link(to peer: NodeID) -> Bool? { heard?.contains(peer) == false ? false : links[peer] }

    private func places(of owners: Owners, from node: NodeID) -> (up: UInt8, down: UInt8) {
        var (up, down): (UInt8, UInt8) = (0, 0)
        for (place, owner) in owners.enumerated() {
            guard let isUp = owner == node ? true : link(to: owner) else { continue }
            if isUp { up |= 1 << UInt8(place) } else { down |= 1 << UInt8(place) }
        }
        return (up, down)
    }

    /// Counts the slots with a reachable majority, after a changed link or a new ring.
    mutating func update(in ring: RingTable, of node: NodeID, now: Instant) {
        var (seen, possible) = (0, 0)
        for slot in ring.slotCount.slots {
            let owners = ring.owners(of: slot)
            let (up, down) = places(of: owners, from: node)
            if owners.isQuorum(up) { seen += 1 }
            if owners.canReachQuorum(without: down) { possible += 1 }
        }
        let (isSeen, isPossible) = (seen > ring.slotCount.value / 2, possible > ring.slotCount.value / 2)
        switch state {
        case .seeking:
            if isSeen { state = .whole }
        case .whole where !isPossible:
            state = .losing
            nextDeadline = now + ClusterReachability.gracePeriod
        case .losing where isPossible, .cutOff where isPossible:
            state = .whole
            nextDeadline = .distantFuture
        case .whole, .losing, .cutOff:
            break
        }
    }

    /// Checks whether the grace period is over. Returns whether clients must be sent away now.
    mutating func tick(now: Instant) -> Bool {
        guard now >= nextDeadline else { return false }
        state = .cutOff
        nextDeadline = now + ClusterReachability.expulsionInterval
        return true
    }
}
