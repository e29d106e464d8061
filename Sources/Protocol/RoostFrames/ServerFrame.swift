import RoostCore

/// A frame for a client, before encoding. The fields match `ServerFrame` in `roost.proto`.
public enum ServerFrame: Equatable, Sendable {
    /// The client is authenticated.
    case welcome(Welcome)
    /// The gateway has received the message and given it this number.
    case accepted(id: UInt64, to: Address, stream: StreamID, number: StreamNumber)
    /// A majority of the owners has stored the stream up to here on disk. Readers see this time, in milliseconds since
    /// 1970, on the messages that this frame is the first to cover; 0 if the time of an earlier try counts.
    case sent(to: Address, stream: StreamID, upTo: StreamNumber, sentAt: WallTime = 0)
    /// A message for this device.
    case message(Message)
    /// How far a reader has received and read a stream of one of this user's devices.
    case receipt(StreamReceipt)
    /// On another device, the user has seen a stream from `from` up to here.
    case read(from: Address, StreamKey, upTo: StreamNumber)
    /// The answer to a `query`.
    case state(StreamState)
    /// A request or a message was refused.
    case error(ErrorFrame)
    /// The answer to a `ping`.
    case pong(nonce: UInt64)
    /// The backlog is complete.
    case drained
    /// The node is about to close the connection.
    case bye(reason: String, reconnectAfterMilliseconds: UInt32)
    /// The presence of a watched user.
    case presence(user: Address, PresenceState)
    /// The progress of the members of a watched group.
    case groupReceipt(group: Address, GroupProgress)
    /// Somebody is typing or recording a message to this user.
    case typing(Typing)
    /// Somebody who needs permission asks to write to this user, or invites them to a group.
    case request(from: Address, group: Address?)

    /// The fields of `welcome`.
    public struct Welcome: Equatable, Sendable {
        /// The token's user.
        public var user: Address
        /// The token's device.
        public var device: DeviceID
        /// The name of this node.
        public var node: String
        /// The number of unacknowledged messages that the node sends at most.
        public var window: Int
        /// The client addresses of all nodes in the cluster, `host:port`, including this one.
        public var nodes: [String]
        /// Other devices of the account that will be removed soon, unless they connect.
        public var endingDevices: [Account.EndingDevice]
        /// Whether the cluster divides messages among the members of a group, and answers `POST /v1/keys`.
        public var hasLargeGroups: Bool
        /// When the backup began from which the cluster was restored. 0 unless the device is older than a restore.
        public var backupAt: WallTime
        /// The time of that restore. The nodes may have lost all that happened between the two times.
        public var restoredAt: WallTime
        /// The latest restore or rewind of each region, whatever the age of the device.
        public var lostTimes: [LostTime]

        /// Creates a `welcome`.
        public init(
            user: Address, device: DeviceID, node: String, window: Int, nodes: [String] = [],
            endingDevices: [Account.EndingDevice] = [], hasLargeGroups: Bool = false, backupAt: WallTime = 0,
            restoredAt: WallTime = 0, lostTimes: [LostTime] = []
        ) {
            self.backupAt = backupAt
            self.restoredAt = restoredAt
            self.lostTimes = lostTimes
            self.hasLargeGroups = hasLargeGroups
            self.nodes = nodes
            self.endingDevices = endingDevices
            self.user = user
            self.device = device
            self.node = node
            self.window = window
        }
    }

    /// The fields of `message`.
    public struct Message: Equatable, Sendable {
        /// The sender.
        public var from: Address
        /// The stream it belongs to.
        public var key: StreamKey
        /// Its number in the stream.
        public var number: StreamNumber
        /// The message itself.
        public var content: MessageContent
        /// The first of the lost numbers directly before this message, which will never arrive; 0 if there are none.
        public var lostFrom: StreamNumber
        /// When the sender's gateway received it.
        public var sentAt: WallTime

        /// Creates a `message`.
        public init(
            from: Address, key: StreamKey, number: StreamNumber, content: MessageContent, lostFrom: StreamNumber = 0,
            sentAt: WallTime
        ) {
            self.lostFrom = lostFrom
            self.from = from
            self.key = key
            self.number = number
            self.content = content
            self.sentAt = sentAt
        }

        /// Creates a `message` with a plain body.
        public init(
            from: Address, key: StreamKey, number: StreamNumber, body: [UInt8], lostFrom: StreamNumber = 0,
            sentAt: WallTime
        ) {
            self.init(
                from: from, key: key, number: number, content: MessageContent(body: body), lostFrom: lostFrom,
                sentAt: sentAt)
        }

        /// The text without the header.
        public var body: [UInt8] { content.body }
    }

    /// The fields of `state`.
    public struct StreamState: Equatable, Sendable {
        /// The id of the query.
        public var id: UInt64
        /// The recipient asked about.
        public var to: Address
        /// The stream asked about.
        public var stream: StreamID
        /// The highest number that is stored or delivered.
        public var heldUpTo: StreamNumber
        /// The number up to which a device of the recipient has stored the stream.
        public var deliveredUpTo: StreamNumber
        /// The number up to which the recipient has read the stream.
        public var readUpTo: StreamNumber

        /// Creates a `state`.
        public init(
            id: UInt64, to: Address, stream: StreamID, heldUpTo: StreamNumber, deliveredUpTo: StreamNumber,
            readUpTo: StreamNumber
        ) {
            self.id = id
            self.to = to
            self.stream = stream
            self.heldUpTo = heldUpTo
            self.deliveredUpTo = deliveredUpTo
            self.readUpTo = readUpTo
        }
    }
}
