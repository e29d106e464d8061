import RoostConsensus
import RoostCore
import RoostMailbox
import RoostServerCore

/// A log record of a replica. Only messages and bundles have a body.
public enum ReplicaRecord: Equatable, Sendable {
    /// A message of a mailbox.
    case message(MessageHead)
    /// A reader's position in a stream of the mailbox.
    case watermark(ReplicaRequest.Acknowledge)
    /// A reader's position in a stream that the mailbox's user sent.
    case receipt(ReplicaRequest.Receipt)
    /// A register's whole state.
    case register(key: Address, RegisterState)
    /// All data that this node needs of the slot at this version comes before this record.
    case merged(Slot, version: SlotVersion)
    /// The slot's data from these unreadable parts of the log was copied from other owners and comes before this
    /// record.
    case restored(Slot, [DamagedBytes])
    /// A run of messages that no owner has any more.
    case lost(Loss)

    /// A run of a stream's numbers that are lost.
    public struct Loss: Equatable, Sendable {
        /// The user of the mailbox.
        public var user: Address
        /// The sender of the stream.
        public var sender: Address
        /// The stream.
        public var key: StreamKey
        /// The first lost number.
        public var from: StreamNumber
        /// The last lost number.
        public var upTo: StreamNumber

        /// Makes a run.
        public init(user: Address, sender: Address, key: StreamKey, from: StreamNumber, upTo: StreamNumber) {
            self.user = user
            self.sender = sender
            self.key = key
            self.from = from
            self.upTo = upTo
        }
    }
    /// When a device of a user was last active.
    case lastSeen(Address, at: WallTime)
    /// A group message for some of the members.
    case fanOut(FanOutHead)
    /// A group message for one more member. An earlier record has its body.
    case sharing(FanOutHead, body: LogLocation)
    /// An idle account. The body is an ``AccountBundle``.
    case bundle(BundleHead)

    /// A message without its body.
    public struct MessageHead: Equatable, Sendable {
        /// The user of the mailbox.
        public var recipient: Address
        /// The sender of the stream.
        public var sender: Address
        /// The stream.
        public var key: StreamKey
        /// The message's number in the stream.
        public var number: StreamNumber
        /// The first eight bytes of SHA-256 of the body.
        public var bodyHash: UInt64
        /// When the sender's gateway received it.
        public var sentAt: WallTime
        /// When the message expires if no device has stored it by then. The body of an expired message is its expiry
        /// notice.
        public var expiry: MessageExpiry

        /// Makes a head.
        public init(
            recipient: Address, sender: Address, key: StreamKey, number: StreamNumber, bodyHash: UInt64,
            sentAt: WallTime, expiry: MessageExpiry = .never
        ) {
            self.recipient = recipient
            self.sender = sender
            self.key = key
            self.number = number
            self.bodyHash = bodyHash
            self.sentAt = sentAt
            self.expiry = expiry
        }
    }

    /// A group message without its body, for the mailboxes of one shard.
    public struct FanOutHead: Equatable, Sendable {
        /// The group.
        public var group: Address
        /// The author. The message counts towards the author's share of each mailbox.
        public var author: Address
        /// The message's number in the group's sequence.
        public var number: StreamNumber
        /// When the sender's gateway received it.
        public var sentAt: WallTime
        /// When the message expires.
        public var expiry = MessageExpiry.never
        /// The mailboxes that get it. The slot version and the floor are not stored.
        public var recipients: [FanOut.Recipient]

        package init(
            group: Address, author: Address, number: StreamNumber, sentAt: WallTime, expiry: MessageExpiry = .never,
            recipients: [FanOut.Recipient]
        ) {
            (self.group, self.author, self.number) = (group, author, number)
            (self.sentAt, self.expiry, self.recipients) = (sentAt, expiry, recipients)
        }
    }

    /// The values of `LogRecord.kind`. Numbers are never reused.
    public enum Kind: UInt8, Sendable, CaseIterable {
        /// ``ReplicaRecord/message(_:)``.
        case message = 1
        /// ``ReplicaRecord/watermark(_:)``.
        case watermark = 8
        /// ``ReplicaRecord/watermark(_:)`` of release 0.1, whose reader is always a device id. Only read.
        case deviceWatermark = 2
        /// ``ReplicaRecord/receipt(_:)`` in its first form, without times and without what devices know. Only read.
        case plainReceipt = 3
        /// ``ReplicaRecord/register(key:_:)``.
        case register = 4
        /// ``ReplicaRecord/merged(_:version:)``.
        case merged = 5
        /// ``ReplicaRecord/lost(_:)``.
        case lost = 6
        /// ``ReplicaRecord/restored(_:_:)``.
        case restored = 7
        /// ``ReplicaRecord/lastSeen(_:at:)``.
        case lastSeen = 40
        /// ``ReplicaRecord/fanOut(_:)``.
        case fanOut = 31
        /// ``ReplicaRecord/fanOut(_:)`` of release 0.1, without the author. Only read.
        case authorlessFanOut = 30
        /// ``ReplicaRecord/receipt(_:)`` without expired or erased numbers.
        case receipt = 50
        /// ``ReplicaRecord/receipt(_:)``.
        case fullReceipt = 51
        /// ``ReplicaRecord/message(_:)`` with an expiry time.
        case expiringMessage = 52
        /// ``ReplicaRecord/fanOut(_:)`` with an expiry time.
        case expiringFanOut = 54
        /// ``ReplicaRecord/fanOut(_:)`` of release 0.1 with an expiry time, without the author. Only read.
        case authorlessExpiringFanOut = 53
        /// ``ReplicaRecord/bundle(_:)``, from cluster version 7 on.
        case bundle = 60
        /// ``ReplicaRecord/sharing(_:body:)``, from cluster version 7 on.
        case sharing = 61
    }

    /// Maximum number of damaged parts in one record. Its head has room for many more.
    static let partsMax = 1024

    /// The user whose data it is; `nil` for records about a slot.
    package var user: Address? {
        switch self {
        case .message(let head): head.recipient
        case .watermark(let watermark): watermark.user
        case .receipt(let receipt): receipt.user
        case .register(let key, _): key
        case .lastSeen(let user, _): user
        case .merged, .restored, .fanOut, .sharing, .bundle: nil
        case .lost(let loss): loss.user
        }
    }

    /// The entries that it changes.
    package var subjects: [Address] {
        switch self {
        case .fanOut(let head), .sharing(let head, _): head.recipients.map(\.member)
        default: user.map { [$0] } ?? []
        }
    }

    /// Its size in the log's count of live and dead bytes.
    package func accountedBytes(bodyBytes: Int) -> UInt32 {
        guard case .register = self else { return UInt32(bodyBytes) + PendingMessage.headBytesEstimate }
        return max(UInt32(logRecord(slot: Slot(0)).head.count), PendingMessage.headBytesEstimate)
    }

    /// Encodes the record for the log.
    public func logRecord(slot: Slot, body: [UInt8] = []) -> LogRecord {
        var writer = ByteWriter(capacity: 96)
        let kind: Kind
        switch self {
        case .message(let message):
            kind = message.expiry == .never ? .message : .expiringMessage
            writer.write(message.recipient)
            writer.write(message.sender)
            writer.write(message.key)
            writer.writeNumber(message.number)
            writer.writeFixed(message.bodyHash)
            writer.writeNumber(message.sentAt)
            if message.expiry != .never { writer.writeFixed(message.expiry.seconds) }
        case .watermark(let watermark):
            kind = .watermark
            writer.write(watermark.user)
            writer.write(watermark.sender)
            writer.write(watermark.key)
            watermark.reader.encode(to: &writer)
            writer.writeNumber(watermark.upTo)
            if watermark.reader == .deleted { writer.writeFixed(watermark.lastSentAtSeconds) }
        case .receipt(let receipt):
            kind = receipt.progress.isPlain ? .receipt : .fullReceipt
            writer.write(receipt.user)
            writer.write(receipt.reader)
            writer.write(receipt.key)
            writer.writePlain(receipt.progress)
            if kind == .fullReceipt { writer.writeRest(receipt.progress) }
        case .register(let key, let state):
            kind = .register
            writer.write(key)
            writer.writeRaw(state.encode())
        case .merged(let slot, let version):
            kind = .merged
            writer.writeFixed(slot.index)
            writer.writeNumber(version)
        case .restored(let slot, let parts):
            kind = .restored
            writer.writeFixed(slot.index)
            // Parts beyond the limit count as damaged again after a restart.
            writer.writeCount(min(parts.count, ReplicaRecord.partsMax))
            for part in parts.prefix(ReplicaRecord.partsMax) {
                writer.writeFixed(part.segment)
                writer.writeFixed(part.from)
                writer.writeFixed(part.upTo)
            }
        case .lost(let loss):
            kind = .lost
            writer.write(loss.user)
            writer.write(loss.sender)
            writer.write(loss.key)
            writer.writeNumber(loss.from)
            writer.writeNumber(loss.upTo)
        case .lastSeen(let user, let time):
            kind = .lastSeen
            writer.write(user)
            writer.writeNumber(time)
        case .fanOut(let fanOut):
            kind = fanOut.expiry == .never ? .fanOut : .expiringFanOut
            ReplicaRecord.write(fanOut, withExpiry: fanOut.expiry != .never, to: &writer)
        case .sharing(let fanOut, let location):
            kind = .sharing
            ReplicaRecord.write(fanOut, withExpiry: true, to: &writer)
            writer.write(location)
        case .bundle(let head):
            kind = .bundle
            head.encode(to: &writer)
        }
        return LogRecord(slot: slot, kind: kind.rawValue, head: writer.bytes, body: body)
    }

    private static func write(_ fanOut: FanOutHead, withExpiry: Bool, to writer: inout ByteWriter) {
        writer.write(fanOut.group)
        writer.write(fanOut.author)
        writer.writeNumber(fanOut.number)
        writer.writeNumber(fanOut.sentAt)
        if withExpiry { writer.writeFixed(fanOut.expiry.seconds) }
        writer.writeCount(fanOut.recipients.count)
        for recipient in fanOut.recipients {
            writer.writeFixed(recipient.slot.index)
            writer.write(recipient.member)
            writer.writeNumber(recipient.since)
        }
    }

    /// The error for a record kind that only a newer version knows.
    public static let unknownKind = ByteReaderError.invalidValue(field: "record kind")

    /// Decodes a record from its kind and head.
    public init(kind: UInt8, head: [UInt8]) throws(ByteReaderError) {
        try self.init(kind: kind, head: ByteReader(head))
    }

    /// Decodes a record whose head lies within other bytes.
    package init(kind: UInt8, head: ByteReader) throws(ByteReaderError) {
        guard let kind = Kind(rawValue: kind) else { throw ReplicaRecord.unknownKind }
        var reader = head
        switch kind {
        case .message, .expiringMessage:
            self = .message(
                MessageHead(
                    recipient: try reader.readAddress(), sender: try reader.readAddress(),
                    key: try reader.readStreamKey(), number: try reader.readStreamNumber(),
                    bodyHash: try reader.readUInt64(), sentAt: try reader.readWallTime(),
                    expiry: kind == .message ? .never : MessageExpiry(seconds: try reader.readUInt32())))
        case .watermark, .deviceWatermark:
            let user = try reader.readAddress()
            let sender = try reader.readAddress()
            let key = try reader.readStreamKey()
            let isFormer = kind == .deviceWatermark
            let by = isFormer ? StreamReader(formerID: try reader.readUInt64()) : try StreamReader(from: &reader)
            var watermark = ReplicaRequest.Acknowledge(
                user: user, by: by, key: key, sender: sender, upTo: try reader.readStreamNumber())
            if by == .deleted, !isFormer { watermark.lastSentAtSeconds = try reader.readUInt32() }
            self = .watermark(watermark)
        case .plainReceipt, .receipt, .fullReceipt:
            let user = try reader.readAddress()
            let readerName = try reader.readAddress()
            let key = try reader.readStreamKey()
            let progress =
                switch kind {
                case .plainReceipt:
                    ReceiptProgress(
                        deliveredUpTo: try reader.readStreamNumber(), readUpTo: try reader.readStreamNumber())
                case .receipt: try reader.readPlainProgress()
                default: try reader.readReceiptProgress()
                }
            self = .receipt(.init(user: user, key: key, reader: readerName, progress))
        case .register:
            let key = try reader.readAddress()
            self = .register(key: key, try RegisterState(decoding: try reader.readRaw(reader.left)))
        case .merged:
            self = .merged(try reader.readSlot(), version: try reader.readNumber())
        case .restored:
            let slot = try reader.readSlot()
            var parts: [DamagedBytes] = []
            for _ in 0..<(try reader.readCount(limit: ReplicaRecord.partsMax)) {
                parts.append(
                    DamagedBytes(
                        segment: try reader.readUInt32(), from: try reader.readUInt32(), upTo: try reader.readUInt32()))
            }
            self = .restored(slot, parts)
        case .lost:
            let loss = Loss(
                user: try reader.readAddress(), sender: try reader.readAddress(), key: try reader.readStreamKey(),
                from: try reader.readStreamNumber(), upTo: try reader.readStreamNumber())
            guard loss.from > 0, loss.from <= loss.upTo else {
                throw .invalidValue(field: "lost numbers")
            }
            self = .lost(loss)
        case .lastSeen:
            self = .lastSeen(try reader.readAddress(), at: try reader.readWallTime())
        case .fanOut, .expiringFanOut, .authorlessFanOut, .authorlessExpiringFanOut:
            self = .fanOut(try ReplicaRecord.readFanOut(kind, from: &reader))
        case .sharing:
            let head = try ReplicaRecord.readFanOut(.expiringFanOut, from: &reader)
            guard head.recipients.count == 1 else { throw .invalidValue(field: "guests of a shared record") }
            self = .sharing(head, body: try reader.readLocation())
        case .bundle:
            self = .bundle(try BundleHead(from: &reader))
        }
        try reader.finish()
    }

    private static func readFanOut(_ kind: Kind, from reader: inout ByteReader) throws(ByteReaderError) -> FanOutHead {
        let isFormer = kind == .authorlessFanOut || kind == .authorlessExpiringFanOut
        let ends = kind == .expiringFanOut || kind == .authorlessExpiringFanOut
        let group = try reader.readAddress()
        // With the group as its author, a message counts towards no member's share.
        var head = FanOutHead(
            group: group, author: isFormer ? group : try reader.readAddress(), number: try reader.readStreamNumber(),
            sentAt: try reader.readWallTime(),
            expiry: ends ? MessageExpiry(seconds: try reader.readUInt32()) : .never, recipients: [])
        for _ in 0..<(try reader.readCount(limit: 2 * Limits.groupMembersMax)) {
            let slot = try reader.readSlot()
            if isFormer, try reader.skipNameOfDots() {
                _ = try reader.readCounter()
                continue
            }
            head.recipients.append(
                FanOut.Recipient(
                    slot: slot, version: 0, member: try reader.readAddress(),
                    since: try reader.readNumber(), floor: 0))
        }
        return head
    }
}
