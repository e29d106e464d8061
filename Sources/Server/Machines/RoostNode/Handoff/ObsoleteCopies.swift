import OrderedCollections
import RoostCore
import RoostMessages
import RoostRing

/// Slots that are held here but owned by other nodes. A copy may go when a majority of the owners has confirmed that it
/// uses the version in which this node no longer owns the slot.
struct ObsoleteCopies: Sendable {
    /// Maximum number of slots that are asked about in one step.
    private static let atOnce = 64
    private static let retryInterval = TimeSpan.seconds(1)

    private struct Copy: Sendable {
        var token: GatewayToken = 0
        var confirmed: Set<NodeID> = []
        var retryAt = Instant.zero
    }

    private var copies: OrderedDictionary<Slot, Copy> = [:]
    private var lastToken: GatewayToken

    init(token: GatewayToken) {
        lastToken = token
    }

    var count: Int { copies.count }

    mutating func add(_ slot: Slot) { copies[slot] = Copy() }

    mutating func cancel(_ slot: Slot) { copies.removeValue(forKey: slot) }

    /// Asks the owners of the next slots.
    mutating func ask(in ring: RingTable, now: Instant, into actions: inout [ShardAction]) {
        for index in copies.keys.indices.prefix(ObsoleteCopies.atOnce) where now >= copies.values[index].retryAt {
            let slot = copies.keys[index]
            lastToken = lastToken.next
            copies.values[index].token = lastToken
            copies.values[index].retryAt = now + ObsoleteCopies.retryInterval
            let request = ReplicaRequest(slot: slot, version: ring.version(of: slot), kind: .confirm(token: lastToken))
            for owner in ring.owners(of: slot).current { actions.append(.send(owner, .request(request))) }
        }
    }

    /// Handles an owner's confirmation. Returns the slot if it may be dropped now.
    mutating func confirmed(_ token: GatewayToken, by peer: NodeID, in ring: RingTable) -> Slot? {
        guard let index = copies.values.firstIndex(where: { $0.token == token }) else { return nil }
        copies.values[index].confirmed.insert(peer)
        let owners = ring.owners(of: copies.keys[index]).current
        guard owners.count(where: copies.values[index].confirmed.contains) * 2 > owners.count else { return nil }
        return copies.remove(at: index).key
    }
}
