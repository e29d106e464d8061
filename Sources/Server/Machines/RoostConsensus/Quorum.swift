import RoostCore

/// The nodes that must agree: a majority of the current owners and, while a slot moves, also a majority of the next
/// owners. In a rescue, all of the given nodes.
public struct Quorum: Equatable, Sendable {
    /// The current owners.
    public let current: [NodeID]
    /// The future owners; empty if the slot is not moving.
    public let next: [NodeID]

    private let needsAll: Bool

    /// Requires every one of these nodes.
    public init(allOf members: [NodeID]) {
        precondition(!members.isEmpty, "an empty quorum")
        current = members
        next = []
        needsAll = true
    }

    /// Requires a majority of the current owners, and one of the next owners if there are any.
    public init(current: [NodeID], next: [NodeID] = []) {
        precondition(!current.isEmpty, "an empty quorum")
        self.current = current
        self.next = next
        needsAll = false
    }

    /// All nodes to ask, without duplicates, the current owners first.
    public var members: [NodeID] {
        current + next.filter { !current.contains($0) }
    }

    /// Whether these nodes form a quorum.
    public func isReached(by nodes: [NodeID]) -> Bool {
        if needsAll { return current.allSatisfy(nodes.contains) }
        return Quorum.hasMajority(of: current, nodes) && (next.isEmpty || Quorum.hasMajority(of: next, nodes))
    }

    private static func hasMajority(of owners: [NodeID], _ nodes: [NodeID]) -> Bool {
        owners.count(where: nodes.contains) > owners.count / 2
    }
}
