import RoostCore
import RoostRing

/// A node's own report for status pages.
public struct NodeStatus: Equatable, Sendable {
    /// A node's operating state.
    public enum State: UInt8, Equatable, Sendable, CaseIterable {
        /// The node has no ring.
        case waiting = 1
        /// The node serves clients.
        case serving = 2
        /// The node is stopping.
        case draining = 3
        /// The node did not answer.
        case unreachable = 4
        /// The node announced its stop and has not come back.
        case stopped = 5
        /// The node cannot reach a majority of the owners of most slots, and accepts no clients.
        case cutOff = 6
    }

    /// A node's role in its ring.
    public enum Standing: UInt8, Equatable, Sendable, CaseIterable {
        /// No role: the node waits for a ring or did not answer.
        case none = 0
        /// Slots are moving to it.
        case joining = 1
        /// The node has all of its slots.
        case member = 2
        /// Slots are moving away from it.
        case leaving = 3
        /// The node was a member and has been removed.
        case removed = 4
    }

    /// The node's name.
    public var name: String
    /// The node.
    public var id: NodeID
    /// How often the node has started.
    public var boot: BootCounter
    /// The address for peers.
    public var address: String
    /// The address for clients.
    public var clientAddress: String
    /// The node's zone.
    public var zone: String
    /// The operating state.
    public var state: State
    /// The epoch of its ring; 0 for none.
    public var epoch: Epoch
    /// Number of slots that it owns.
    public var slots: Int
    /// Number of connected clients.
    public var sessions: Int
    /// Number of messages in its mailboxes. A message counts on each of its owners.
    public var pendingMessages: Int
    /// Total size of its log files in bytes.
    public var logBytes: Int
    /// Total size of its media files in bytes.
    public var mediaBytes: Int
    /// The ids of its cluster keys, the active one first.
    public var clusterKeys: [MasterKey.ID]
    /// The ids of the keys that encrypt its log, the active one first; `nil` stands for plain segments.
    public var dataKeys: [MasterKey.ID?]
    /// Whether it refuses new messages because the disk is full.
    public var isDiskFull: Bool
    /// Its role in the ring.
    public var standing: Standing
    /// Number of slots being copied to it.
    public var slotsArriving: Int
    /// Bytes received in slot copies since its start.
    public var bytesPulled: Int
    /// Number of slots with lost log data that has not been copied from other owners yet.
    public var slotsQuarantined: Int
    /// Its wall clock at the time of the report.
    public var wallTime: WallTime
    /// How far that clock is ahead of the median, computed by the node that asked all others; 0 if it is right. Not
    /// sent.
    public var clockAheadMilliseconds: Int64 = 0
    /// Its accounts and memory; `nil` from an older release. It has an encoding of its own.
    public var usage: NodeUsage?

    /// Makes a status.
    public init(
        name: String, id: NodeID, boot: BootCounter, address: String, clientAddress: String, zone: String, state: State,
        epoch: Epoch = 0, slots: Int = 0, sessions: Int = 0, pendingMessages: Int = 0, logBytes: Int = 0,
        isDiskFull: Bool = false, standing: Standing = .none, slotsArriving: Int = 0, bytesPulled: Int = 0,
        slotsQuarantined: Int = 0, mediaBytes: Int = 0, clusterKeys: [MasterKey.ID] = [],
        dataKeys: [MasterKey.ID?] = [], wallTime: WallTime = 0, usage: NodeUsage? = nil
    ) {
        self.name = name
        self.id = id
        self.boot = boot
        self.address = address
        self.clientAddress = clientAddress
        self.zone = zone
        self.state = state
        self.epoch = epoch
        self.slots = slots
        self.sessions = sessions
        self.pendingMessages = pendingMessages
        self.logBytes = logBytes
        self.mediaBytes = mediaBytes
        self.clusterKeys = clusterKeys
        self.dataKeys = dataKeys
        self.isDiskFull = isDiskFull
        self.standing = standing
        self.slotsArriving = slotsArriving
        self.bytesPulled = bytesPulled
        self.slotsQuarantined = slotsQuarantined
        self.wallTime = wallTime
        self.usage = usage
    }

    /// Encodes the status.
    public func write(to writer: inout ByteWriter) {
        writer.writeText(name)
        writer.write(id)
        writer.writeNumber(boot)
        writer.writeText(address)
        writer.writeText(clientAddress)
        writer.writeText(zone)
        writer.write(state.rawValue)
        writer.writeNumber(epoch)
        for number in [slots, sessions, pendingMessages, logBytes] { writer.writeCount(number) }
        for ids in [clusterKeys, dataKeys] {
            writer.writeCount(ids.count)
            for id in ids { writer.writeFixed(id?.rawValue ?? 0) }
        }
        writer.write(isDiskFull)
        writer.write(standing.rawValue)
        for number in [slotsArriving, bytesPulled, slotsQuarantined, mediaBytes] { writer.writeCount(number) }
        writer.writeNumber(wallTime)
    }

    private static func readKeys(from reader: inout ByteReader) throws(ByteReaderError) -> [MasterKey.ID?] {
        try (0..<reader.readCount(limit: Keyring.countMax + 1)).map { _ throws(ByteReaderError) in
            MasterKey.ID(rawValue: try reader.readUInt32())
        }
    }

    /// Decodes a status.
    public init(from reader: inout ByteReader) throws(ByteReaderError) {
        name = try reader.readText(limit: 255)
        id = try reader.readUniqueID()
        boot = try reader.readNumber()
        address = try reader.readText(limit: 255)
        clientAddress = try reader.readText(limit: 255)
        zone = try reader.readText(limit: 255)
        guard let state = State(rawValue: try reader.readByte()) else { throw .invalidValue(field: "node state") }
        self.state = state
        epoch = try reader.readNumber()
        slots = try reader.readCount(limit: SlotCount.most.value)
        sessions = try reader.readCount(limit: Int(Limits.counterMax))
        pendingMessages = try reader.readCount(limit: Int(Limits.counterMax))
        logBytes = try reader.readCount(limit: Int(Limits.counterMax))
        clusterKeys = try NodeStatus.readKeys(from: &reader).compactMap { $0 }
        dataKeys = try NodeStatus.readKeys(from: &reader)
        isDiskFull = try reader.readBool()
        guard let standing = Standing(rawValue: try reader.readByte()) else {
            throw .invalidValue(field: "standing")
        }
        self.standing = standing
        slotsArriving = try reader.readCount(limit: SlotCount.most.value)
        bytesPulled = try reader.readCount(limit: Int(Limits.counterMax))
        slotsQuarantined = try reader.readCount(limit: SlotCount.most.value)
        mediaBytes = try reader.readCount(limit: Int(Limits.counterMax))
        wallTime = try reader.readWallTime()
    }
}

extension NodeStatus.Standing {
    /// A node's role in a record; ``none`` if there is no record.
    public init(of node: NodeID, in record: EpochRecord?) {
        guard let record else {
            self = .none
            return
        }
        self =
            switch record.members.first(where: { $0.id == node })?.standing {
            case .joining: .joining
            case .member: .member
            case .leaving: .leaving
            case nil: .removed
            }
    }
}
