/// The part of one node in `GET /admin/v1/status` that the commands read.
public struct NodeReport: Codable, Equatable, Sendable {
    /// The node's name.
    public var name: String
    /// `waiting`, `serving`, `draining`, `unreachable`, `stopped` or `cutOff`.
    public var state: String
    /// `member`, `joining` or `leaving`; `nil` for a node that is no member.
    public var standing: String?
    /// Its availability zone.
    public var zone: String
    /// The address for peers.
    public var address: String
    /// The address for clients.
    public var clientAddress: String
    /// The epoch of the ring that it uses; 0 for none.
    public var epoch: UInt64
    /// The number of slots it owns.
    public var slots: Int
    /// The number of connected clients.
    public var sessions: Int
    /// The number of messages in its mailboxes.
    public var pendingMessages: Int
    /// The size of its log files.
    public var logBytes: Int
    /// The size of its media files; `nil` from an older node.
    public var mediaBytes: Int?
    /// The ids of its cluster keys, the active one first.
    public var clusterKeys: [String]?
    /// The ids of the keys that encrypt its log, the active one first; `nil` stands for plain segments.
    public var dataKeys: [String?]?
    /// Whether it refuses new messages because its disk is full.
    public var diskFull: Bool
    /// Slots whose log was damaged and which it has not repaired yet.
    public var slotsQuarantined: Int?
    /// How many milliseconds its clock is ahead of most other nodes; 0 when it is right.
    public var clockAheadMs: Int64?
    /// Whether it has no memory for new accounts; `nil` from an older node.
    public var memoryFull: Bool?
}
