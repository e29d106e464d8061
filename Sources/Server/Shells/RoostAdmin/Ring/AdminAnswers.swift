import Foundation
import RoostControl
import RoostCore
import RoostOverview
import RoostRing

/// One node in the answer of `GET /admin/v1/status` and in `roost status --json`.
public struct NodeStatusAnswer: Codable, Equatable, Sendable {
    /// The node's name.
    public var name: String
    /// Its UUID.
    public var id: String
    /// How often the data directory has been opened: the boot counter.
    public var boot: BootCounter
    /// The address for peers.
    public var address: String
    /// The address for clients.
    public var clientAddress: String
    /// Its availability zone.
    public var zone: String
    /// `waiting`, `serving`, `draining`, `unreachable`, `stopped` or `cutOff`.
    public var state: String
    /// The epoch of the ring that it uses; 0 for none.
    public var epoch: Epoch
    /// The number of slots it owns.
    public var slots: Int
    /// The number of connected clients.
    public var sessions: Int
    /// Messages in its mailboxes. Each message counts on each of its owners.
    public var pendingMessages: Int
    /// The size of its log files.
    public var logBytes: Int
    /// The size of its media files.
    public var mediaBytes: Int
    /// The ids of its cluster keys, the active one first.
    public var clusterKeys: [String]
    /// The ids of the keys that encrypt its log, the active one first; `nil` stands for plain segments.
    public var dataKeys: [String?]
    /// Whether it refuses new messages because its disk is full.
    public var diskFull: Bool
    /// `member`, `joining` or `leaving`; absent for a node that is no member.
    public var standing: String?
    /// Slots that are being copied to it.
    public var slotsArriving: Int
    /// Bytes that it has received from other nodes' copies since it started.
    public var bytesPulled: Int
    /// Slots whose log was damaged and which it has not copied from other owners yet.
    public var slotsQuarantined: Int
    /// How many milliseconds its clock is ahead of most other nodes; 0 when it is right.
    public var clockAheadMs: Int64
    /// The accounts of which it has a copy. This field and the next ones are absent if the node did not send them.
    public var accounts: Int?
    /// The accounts that are only on its disk.
    public var idleAccounts: Int?
    /// How often it has read an idle account or group since it started.
    public var accountLoads: Int?
    /// Its memory without mapped files.
    public var memoryBytes: Int?
    /// The memory that it may use.
    public var memoryLimitBytes: Int?
    /// Whether it has no memory for new accounts.
    public var memoryFull: Bool?
    /// When it last ended a reading of its whole log, by its own clock; absent if it has not yet.
    public var logCheckedAtMs: WallTime?
    /// The same for its files.
    public var mediaCheckedAtMs: WallTime?

    init(_ status: NodeStatus, figures: NodeFigures?) {
        (logCheckedAtMs, mediaCheckedAtMs) = (figures?.logCheckedAtMs, figures?.mediaCheckedAtMs)
        name = status.name
        id = status.id.description
        boot = status.boot
        address = status.address
        clientAddress = status.clientAddress
        zone = status.zone
        state = "\(status.state)"
        epoch = status.epoch
        slots = status.slots
        sessions = status.sessions
        pendingMessages = status.pendingMessages
        logBytes = status.logBytes
        mediaBytes = status.mediaBytes
        clusterKeys = status.clusterKeys.map(\.description)
        dataKeys = status.dataKeys.map { $0?.description }
        diskFull = status.isDiskFull
        standing = status.standing == .none ? nil : "\(status.standing)"
        slotsArriving = status.slotsArriving
        bytesPulled = status.bytesPulled
        slotsQuarantined = status.slotsQuarantined
        clockAheadMs = status.clockAheadMilliseconds
        accounts = status.usage?.accounts
        idleAccounts = status.usage?.idleAccounts
        accountLoads = status.usage?.loads
        memoryBytes = status.usage?.memoryBytes
        memoryLimitBytes = status.usage?.memoryLimitBytes
        memoryFull = status.usage?.isMemoryFull
    }
}

/// The answer of `GET /admin/v1/ring` and of `roost ring --json`.
public struct RingAnswer: Codable, Equatable, Sendable {
    /// The cluster's UUID.
    public var cluster: String
    /// The epoch of the ring; 0 for none.
    public var epoch: Epoch
    /// SHA-256 of the record, in hexadecimal.
    public var hash: String
    /// The names of the members.
    public var members: [String]
    /// The names of the voters, which decide on the next ring.
    public var voters: [String]
    /// The names of the owners of each slot, in the order of the slots.
    public var slots: [[String]]
    /// The names of the members of each island; `nil` if there is only one.
    public var islands: [[String]]?

    init(_ record: EpochRecord) {
        cluster = record.clusterID.description
        epoch = record.number
        hash = hexadecimal(record.hash)
        members = record.members.map(\.name)
        voters = record.voters.map { voter in record.members.first { $0.id == voter }?.name ?? voter.description }
        slots = record.slots.map { entry in entry.owners.map { record.members[Int($0)].name } }
        let groups: [[String]] = record.islands.groups.map { $0.map(\.name).sorted() }
        islands = groups.count > 1 ? groups : nil
    }
}

/// The body of `POST /admin/v1/init`.
public struct InitRequest: Codable, Equatable, Sendable {
    /// How many nodes to wait for, including this one.
    public var expect: Int
    /// The number of slots, a power of two that never changes later; `nil` for `SlotCount.standard`.
    public var slots: Int?
    /// How many seconds to wait for the nodes; `nil` for ``waitSecondsMax``, which is the limit.
    public var waitS: Int?

    /// Shorter than the usual timeout of proxies and clients.
    public static let waitSecondsMax = 20

    /// Creates a request.
    public init(expect: Int, slots: Int? = nil, waitS: Int? = nil) {
        self.expect = expect
        self.slots = slots
        self.waitS = waitS
    }
}
