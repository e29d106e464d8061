import RoostCore

/// The latest former owners of each slot, as far as they are known from the rings of this run.
///
/// Large data follows a change of the ring later than the slots do. Until then it is with these nodes.
public struct FormerOwners: Equatable, Sendable {
    /// The former owners of each slot that has any, the latest first, at most ``Owners/countMax``.
    private var nodes: [Slot: [NodeID]] = [:]

    /// Creates a value that knows of no change.
    public init() {}

    /// Notes the nodes that no longer own a slot.
    public mutating func adopt(_ ring: RingTable, after previous: RingTable) {
        guard ring.slotCount == previous.slotCount else { return }
        for slot in ring.slotCount.slots where ring.version(of: slot) != previous.version(of: slot) {
            let owners = ring.owners(of: slot)
            let known = previous.owners(of: slot).current + (nodes[slot] ?? [])
            var former: [NodeID] = []
            for node in known where !owners.contains(node) && !former.contains(node) { former.append(node) }
            nodes[slot] = former.isEmpty ? nil : Array(former.prefix(Owners.countMax))
        }
    }

    /// Notes nodes that turn out to have data of a slot.
    public mutating func note(_ found: Owners, of slot: Slot) {
        let known: [NodeID] = nodes[slot]?.filter { !found.contains($0) } ?? []
        nodes[slot] = Array((found.current + known).prefix(Owners.countMax))
    }

    /// The former owners of a slot; `nil` if none are known.
    public func owners(of slot: Slot) -> Owners? {
        nodes[slot].map { Owners($0) }
    }

    /// Whether the node is a former owner of any slot.
    public func contains(_ node: NodeID) -> Bool {
        nodes.values.contains { $0.contains(node) }
    }
}
