import RoostCore

/// The requests of a group's sequencer to replicas, and their answers.
extension ReplicaRequest {
    /// Asks for the waiting messages in a group's mailbox.
    public struct Collect: Equatable, Sendable {
        /// The sequencer's operation.
        public var token: GatewayToken
        /// The group.
        public var group: Address
        /// Hash of the member list that the sequencer uses. An owner with a different list on disk refuses to answer.
        public var listHash: UInt64
        /// Streams to report even if no messages wait in them.
        public var keys: [StreamKey]

        /// Makes a request.
        public init(token: GatewayToken, group: Address, listHash: UInt64, keys: [StreamKey]) {
            self.token = token
            self.group = group
            self.listHash = listHash
            self.keys = keys
        }
    }

    /// Reports finished messages of a group's mailbox: all recipients have them, or nobody will ever get them.
    public struct Finish: Equatable, Sendable {
        /// The sequencer's operation.
        public var token: GatewayToken
        /// The group.
        public var group: Address
        /// The finished position of each stream.
        public var streams: [Stream]

        /// A stream's finished position.
        public struct Stream: Equatable, Sendable {
            /// The stream.
            public var key: StreamKey
            /// The author of the stream.
            public var author: Address
            /// Everything up to this number is finished.
            public var upTo: StreamNumber

            /// Makes an entry.
            public init(key: StreamKey, author: Address, upTo: StreamNumber) {
                self.key = key
                self.author = author
                self.upTo = upTo
            }
        }

        /// Makes a request.
        public init(token: GatewayToken, group: Address, streams: [Stream]) {
            self.token = token
            self.group = group
            self.streams = streams
        }
    }
}

extension GatewayReply {
    /// A stream in a group's mailbox, as a replica has it on disk.
    public struct Waiting: Equatable, Sendable {
        /// The stream.
        public var key: StreamKey
        /// The author of the stream.
        public var author: Address
        /// Everything up to this number is finished.
        public var watermark: StreamNumber
        /// The numbers of the messages held above that, ascending.
        public var numbers: [StreamNumber]
        /// The hashes of their bodies, or none.
        public var hashes: [UInt64]

        /// Makes an entry.
        public init(
            key: StreamKey, author: Address, watermark: StreamNumber, numbers: [StreamNumber], hashes: [UInt64] = []
        ) {
            self.key = key
            self.author = author
            self.watermark = watermark
            self.numbers = numbers
            self.hashes = hashes
        }
    }
}

/// Group messages for some of the members. Each node gets the bodies only once.
public struct FanOut: Equatable, Sendable {
    /// How many pairs of a message and a recipient a sequencer sends at a time. A replica stores them in one step.
    public static let pairsMax = 4096

    /// The sequencer's operation.
    public var token: GatewayToken
    /// The group.
    public var group: Address
    /// The messages, ascending.
    public var messages: [Message]
    /// The recipients, by slot.
    public var recipients: [Recipient]

    /// One message.
    public struct Message: Equatable, Sendable {
        /// The message's number in the group's sequence.
        public var number: StreamNumber
        /// When the sender's gateway received it.
        public var sentAt: WallTime
        /// The encoded message.
        public var body: [UInt8]

        /// Makes a message.
        public init(number: StreamNumber, sentAt: WallTime, body: [UInt8]) {
            self.number = number
            self.sentAt = sentAt
            self.body = body
        }
    }

    /// A member's mailbox.
    public struct Recipient: Equatable, Sendable {
        /// The mailbox's slot.
        public var slot: Slot
        /// The version of the slot that the sequencer uses.
        public var version: SlotVersion
        /// The member.
        public var member: Address
        /// Identifies the membership: the number of the member's stream.
        public var since: GroupVersion
        /// Numbers up to this one were not for this member.
        public var floor: StreamNumber

        /// Makes a recipient.
        public init(slot: Slot, version: SlotVersion, member: Address, since: GroupVersion, floor: StreamNumber) {
            self.slot = slot
            self.version = version
            self.member = member
            self.since = since
            self.floor = floor
        }
    }

    /// Makes a fan-out request.
    public init(token: GatewayToken, group: Address, messages: [Message], recipients: [Recipient]) {
        self.token = token
        self.group = group
        self.messages = messages
        self.recipients = recipients
    }

    /// Splits the request by the shards of a node. The bodies are shared.
    public func parts(of shardCount: Int) -> [(shard: Int, FanOut)] {
        guard shardCount > 1 else { return [(0, self)] }
        var byShard: [[Recipient]] = Array(repeating: [], count: shardCount)
        for recipient in recipients { byShard[recipient.slot.shard(of: shardCount)].append(recipient) }
        return byShard.indices.filter { !byShard[$0].isEmpty }.map { shard in
            (shard, FanOut(token: token, group: group, messages: messages, recipients: byShard[shard]))
        }
    }
}

extension StreamKey {
    /// The stream in a member's mailbox that carries a group's messages.
    public static func ofGroup(_ group: Address, since: GroupVersion) -> StreamKey {
        StreamKey(device: group.group?.asDevice ?? 0, stream: StreamID(memberSince: since))
    }
}
