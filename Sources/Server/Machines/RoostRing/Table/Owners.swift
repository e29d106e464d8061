import RoostCore

/// The nodes that are responsible for one slot: its current owners, at most three, and the next owners while the slot
/// moves. Each node is listed once, the current owners first. It allocates nothing.
///
/// A set of answers has bit `p` for the node at position `p`; ``isQuorum(_:)`` says whether it is a quorum. While a
/// slot moves, a quorum is a majority of the current owners and a majority of the next ones ("joint majorities": Ongaro
/// and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014, section 6).
public struct Owners: RandomAccessCollection, Equatable, Sendable {
    /// The maximum number of owners of a slot.
    public static let countMax = 3
    /// The maximum number of nodes while a slot moves: the next owners add at most one.
    private static let joinedMax = countMax + 1

    private var first: NodeID
    private var second: NodeID
    private var third: NodeID
    private var fourth: NodeID
    /// The number of nodes, 1 to 4.
    public let count: Int
    /// The number of current owners, which come first.
    public let currentCount: Int
    /// The next owners, with a bit for each position; 0 when the slot does not move.
    private let nextSet: UInt8

    /// Combines 1 to 3 current owners and, for a moving slot, 1 to 3 next ones that add at most one node.
    public init(_ current: [NodeID], next: [NodeID] = []) {
        let nodes = current + next.filter { !current.contains($0) }
        precondition(
            (1...Owners.countMax).contains(current.count) && next.count <= Owners.countMax, "\(nodes.count) owners")
        precondition(nodes.count <= Owners.joinedMax, "next owners add more than one node")
        let none = NodeID(high: 0, low: 0)
        func node(_ place: Int) -> NodeID { place < nodes.count ? nodes[place] : none }
        first = node(0)
        second = node(1)
        third = node(2)
        fourth = node(3)
        count = nodes.count
        currentCount = current.count
        var nextSet: UInt8 = 0
        for (place, node) in nodes.enumerated() where next.contains(node) { nextSet |= 1 << UInt8(place) }
        self.nextSet = nextSet
    }

    /// Always 0.
    public var startIndex: Int { 0 }

    /// The number of nodes.
    public var endIndex: Int { count }

    /// The node at a position below the count.
    public subscript(position: Int) -> NodeID {
        precondition(position >= 0 && position < count, "owner \(position) of \(count)")
        switch position {
        case 0: return first
        case 1: return second
        case 2: return third
        default: return fourth
        }
    }

    /// The current owners.
    public var current: [NodeID] { Array(self[..<currentCount]) }

    /// The next owners; empty when the slot does not move.
    public var next: [NodeID] { indices.filter { nextSet & 1 << UInt8($0) != 0 }.map { self[$0] } }

    /// Whether the slot is moving to other owners.
    public var isMoving: Bool { nextSet != 0 }

    /// Whether the node is a current owner.
    public func isCurrent(_ node: NodeID) -> Bool {
        for place in 0..<currentCount where self[place] == node { return true }
        return false
    }

    /// Whether the node is one of the next owners.
    public func isNext(_ node: NodeID) -> Bool {
        firstIndex(of: node).map { nextSet & 1 << UInt8($0) != 0 } ?? false
    }

    /// Whether the nodes at these positions form a quorum.
    public func isQuorum(_ places: UInt8) -> Bool {
        let currentSet: UInt8 = 1 << UInt8(currentCount) - 1
        guard (places & currentSet).nonzeroBitCount * 2 > currentCount else { return false }
        return nextSet == 0 || (places & nextSet).nonzeroBitCount * 2 > nextSet.nonzeroBitCount
    }

    /// Whether a quorum is still possible without the nodes at these positions.
    public func canReachQuorum(without places: UInt8) -> Bool {
        isQuorum(~places & (1 << UInt8(count) - 1))
    }
}
