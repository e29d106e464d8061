import RoostCore
import RoostMessages
import RoostRing

/// What the mutants remember from one message to the next. Nodes are given by their indices.
struct MutantMemory: Sendable {
    /// A slot at one of its versions.
    struct VersionedSlot: Hashable, Sendable {
        let slot: Slot
        let version: SlotVersion
    }

    /// A node that copies a slot.
    private struct Copying: Hashable, Sendable {
        let node: Int
        let of: VersionedSlot
    }

    /// A session that a node has subscribed at an owner.
    private struct Subscriber: Hashable, Sendable {
        let node: Int
        let owner: Int
        let session: GatewayToken
        let version: SlotVersion
        let isPushed: Bool
    }

    private var pulls: [GatewayToken: VersionedSlot] = [:]
    private var keepers: [GatewayToken: Set<Int>] = [:]
    private var firstSources: [Copying: Int] = [:]
    private var subscribers: Set<Subscriber> = []

    /// Notes a request that a node sends.
    mutating func sent(_ request: ReplicaRequest) {
        let slot = VersionedSlot(slot: request.slot, version: request.version)
        if case .pull(let token, _) = request.kind { pulls[token] = slot }
        if case .pullChanges(let pull) = request.kind { pulls[pull.token] = slot }
    }

    /// The slot that is copied with this token.
    func pull(_ token: GatewayToken) -> VersionedSlot? { pulls[token] }

    /// Notes that an owner has confirmed a batch, and returns how many have.
    mutating func confirmed(_ token: GatewayToken, by owner: Int) -> Int {
        keepers[token, default: []].insert(owner)
        return keepers[token]?.count ?? 0
    }

    /// Notes that a node gets a page of a slot, and returns whether its first page came from the same owner.
    mutating func isFirstSource(_ owner: Int, of slot: VersionedSlot, for node: Int) -> Bool {
        let copying = Copying(node: node, of: slot)
        if firstSources[copying] == nil { firstSources[copying] = owner }
        return firstSources[copying] == owner
    }

    /// Notes a subscription, and returns whether it is the first of its kind since the node has reached the owner.
    mutating func isFirst(_ subscribe: ReplicaRequest.Subscribe, version: SlotVersion, of node: Int, at owner: Int)
        -> Bool
    {
        let isPushed = subscribe.mode == .full
        return subscribers.insert(
            Subscriber(node: node, owner: owner, session: subscribe.session, version: version, isPushed: isPushed)
        ).inserted
    }

    mutating func forgetSubscriptions(of node: Int, at owner: Int) {
        subscribers = subscribers.filter { $0.node != node || $0.owner != owner }
    }
}
