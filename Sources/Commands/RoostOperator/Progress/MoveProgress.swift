/// The answer of `GET /admin/v1/ring/progress`: the progress of a move of slots.
public struct MoveProgress: Codable, Equatable, Sendable {
    /// A member's part in the move.
    public struct Node: Codable, Equatable, Sendable {
        /// The node's name.
        public var node: String
        /// `member`, `joining` or `leaving`.
        public var standing: String
        /// The number of slots that are moving to it now.
        public var arriving: Int
        /// Bytes that it has received from other nodes' copies since it started.
        public var bytesPulled: Int
    }

    /// The epoch of the current ring.
    public var epoch: UInt64
    /// All slot copies that the change moves; 0 when nothing moves.
    public var planned: Int
    /// Copies that have not arrived yet, including those on their way.
    public var left: Int
    /// Copies that are on their way now.
    public var moving: Int
    /// Whether an operator has paused the move.
    public var isPaused: Bool
    /// The limit for what each node receives, in bytes per second; 0 for no limit.
    public var bytesPerSecondMax: UInt64
    /// All members.
    public var nodes: [Node]
}

extension MoveProgress {
    /// Copies that have arrived.
    public var done: Int { max(0, planned - left) }

    /// Whether nothing moves and no node joins or leaves.
    public var isAtRest: Bool { planned == 0 && left == 0 && nodes.allSatisfy { $0.standing == "member" } }

    /// The joining and leaving nodes, like `n4 joins, n2 leaves`.
    public var comingAndGoing: String {
        nodes.compactMap { node in
            switch node.standing {
            case "joining": "\(node.node) joins"
            case "leaving": "\(node.node) leaves"
            default: nil
            }
        }.joined(separator: ", ")
    }
}
