import RoostConsensus
import RoostCore
import RoostServerCore

/// A replica's answer or message to a gateway, or to another replica that copies from it.
public struct GatewayReply: Equatable, Sendable {
    /// The operation or session that the reply belongs to.
    public var token: GatewayToken
    /// The content.
    public var kind: Kind

    /// Makes a reply.
    public init(token: GatewayToken, kind: Kind) {
        self.token = token
        self.kind = kind
    }

    /// The content of a reply.
    public enum Kind: Equatable, Sendable {
        /// All messages of the batch are durable here.
        case replicated
        /// The same, but this replica does not know the earlier numbers: it has forgotten the stream or missed its
        /// beginning.
        case replicatedNewStream
        /// The batch was refused because of this message. Earlier ones in it may be durable.
        case refused(Refusal, at: StreamNumber)
        /// The request used another version of the slot. `epoch` is this replica's current one.
        case stale(epoch: Epoch)
        /// The answer to a question.
        case facts(StreamFacts)
        /// The subscription is active. Contains what is pending for the device.
        case subscribed([BacklogStream])
        /// Another session of the device has a higher number. This one is over, unless it outbids the other.
        case superseded(bySessionNumber: SessionNumber)
        /// The device no longer belongs to the account.
        case deviceRemoved
        /// The number of devices in the account has changed.
        case devicesChanged(count: Int)
        /// The device chain of the session's user has this length now, as this replica knows.
        case keysChanged(length: UInt32)
        /// An operator has disabled the account.
        case accountDisabled
        /// A whole message.
        case push(Push)
        /// A message's number without its content.
        case announce(slot: Slot, key: StreamKey, sender: Address, number: StreamNumber, watermark: StreamNumber)
        /// A reader's progress with a stream that the session's user sent.
        case receipt(slot: Slot, StreamReceipt)
        /// The person has seen a stream up to this number, possibly on another device.
        case seen(slot: Slot, StreamKey, sender: Address, upTo: StreamNumber)
        /// The privacy settings of the session's user, as this replica knows them: whether reads are shared, and
        /// whether everybody may learn when a device stores a message. If not everybody may, the owners decide who is
        /// told.
        case settingsChanged(sharesReads: Bool, isOpen: Bool)
        /// This replica knows a newer token for the device than the one that the session logged in with.
        case tokenChanged
        /// The members' progress with the messages of a group.
        case readers([GroupReader])
        /// The unread counts of the user's streams.
        case unread([Unread])
        /// The waiting message requests by stream, oldest first.
        case requests([MessageRequest])
        /// A sender asks for permission to write to the session's user, or to add them to this group.
        case requested(slot: Slot, by: Address, group: Address?)
        /// The answer to a fetch.
        case fetched(Fetched)
        /// The state of a register. Readers ignore it if it contains a promise above the accepted ballot.
        case registerRead(promised: Ballot, accepted: Ballot, value: [UInt8])
        /// A durable promise to accept no lower ballots than this one.
        case registerPromised(Ballot, accepted: Ballot, value: [UInt8])
        /// The value was durably accepted under this ballot.
        case registerAccepted(Ballot)
        /// The ballot is too low, because a higher one was promised.
        case registerConflict(Ballot, promised: Ballot)
        /// Items of a slot, for a replica that copies it.
        case page(CopyPage)
        /// Accounts of a slot, for a backup.
        case accounts(AccountListing)
        /// Whether both replicas hold the same data of the slot.
        case compared(Slot, isEqual: Bool)
        /// The replica owns the slot and uses the version in the question. Or it promises to refuse a gap's numbers.
        case confirmed
        /// The waiting messages in a group's mailbox, all of them on disk.
        case collected([Waiting])
        /// This replica has a different member list of the group, or does not have the gap.
        case behind
        /// The finished positions of a group's mailbox are durable.
        case finished
        /// All group messages for these slots are durable.
        case fanOutStored([Slot])
        /// The accounts that differ here. All others are on disk as described in the question.
        case accountsChecked([AccountMismatch])
        /// One side of a conversation is erased here. Contains the positions of the other side's streams.
        case erased([StreamPlace])
        /// This user, group or claim is not at home in this region, as far as this replica knows.
        case elsewhere(Address)
    }

    /// Why a replica refuses a message.
    public enum Refusal: UInt8, Equatable, Sendable, CaseIterable {
        /// The number belongs to another message.
        case reused = 1
        /// The mailbox is at its limit.
        case mailboxFull = 2
        /// The disk is full.
        case diskFull = 3
        /// The log's queue is full.
        case overloaded = 4
        /// The account is being deleted or does not exist.
        case unknownUser = 20
        /// The recipient has blocked the sender, as far as this replica knows. The gateway checks the decided list.
        case blocked = 21
        /// The sender is not a member of the group.
        case notAMember = 30
        /// Another account tried to write to a stream of copies between a user's own devices.
        case notAClientStream = 40
        /// Too many of the sender's messages are waiting in the mailbox.
        case shareFull = 60
    }

    /// A replica's knowledge of a stream.
    public struct StreamFacts: Equatable, Sendable {
        /// Whether the account exists.
        public var exists = false
        /// The highest number held or delivered.
        public var top: StreamNumber = 0
        /// The watermark of the device in the question.
        public var watermark: StreamNumber = 0
        /// The highest watermark of any device.
        public var deliveredUpTo: StreamNumber = 0
        /// The progress of the reader in the question with a stream that the mailbox's user sent.
        public var receipt = ReceiptProgress()
        /// The sender of the stream, to verify a client's claim; `nil` if the replica does not know the stream.
        public var sender: Address?
        /// The length of the device chain of the mailbox's user, or the version of a group's member list: the lowest
        /// that any replica reported. If a majority reports it, it is not an undecided change.
        public var keys = UInt32.max

        /// Starts with nothing known.
        public init() {}

        /// Merges two replicas' knowledge: the maximum of each value.
        public mutating func merge(_ other: StreamFacts) {
            exists = exists || other.exists
            top = max(top, other.top)
            watermark = max(watermark, other.watermark)
            deliveredUpTo = max(deliveredUpTo, other.deliveredUpTo)
            _ = receipt.merge(other.receipt)
            sender = sender ?? other.sender
            keys = min(keys, other.keys)
        }
    }

    /// A stream of a mailbox and how far the person has seen it.
    public struct Unread: Equatable, Sendable {
        /// The stream.
        public var key: StreamKey
        /// The sender of the stream.
        public var sender: Address
        /// The highest number held or delivered.
        public var top: StreamNumber
        /// Everything up to this number has been read or needs no reading.
        public var seenUpTo: StreamNumber
        /// Numbers above that which do not count as unread.
        public var uncounted: NumberRuns

        /// Makes an entry.
        public init(
            key: StreamKey, sender: Address, top: StreamNumber, seenUpTo: StreamNumber,
            uncounted: NumberRuns = NumberRuns()
        ) {
            self.uncounted = uncounted
            self.key = key
            self.sender = sender
            self.top = top
            self.seenUpTo = seenUpTo
        }
    }

    /// A whole message for a session.
    public struct Push: Equatable, Sendable {
        /// The slot of the mailbox.
        public var slot: Slot
        /// The stream.
        public var key: StreamKey
        /// The sender of the stream.
        public var sender: Address
        /// The message's number.
        public var number: StreamNumber
        /// How far the device has stored the stream, as this replica knows.
        public var watermark: StreamNumber
        /// The first of the lost numbers directly before this message; 0 if there are none.
        public var lostFrom: StreamNumber
        /// When the sender's gateway received it.
        public var sentAt: WallTime
        /// The encoded message.
        public var body: [UInt8]

        /// Makes a push.
        public init(
            slot: Slot, key: StreamKey, sender: Address, number: StreamNumber, watermark: StreamNumber,
            lostFrom: StreamNumber = 0, sentAt: WallTime, body: [UInt8]
        ) {
            self.lostFrom = lostFrom
            self.slot = slot
            self.key = key
            self.sender = sender
            self.number = number
            self.watermark = watermark
            self.sentAt = sentAt
            self.body = body
        }
    }

    /// The messages in answer to a fetch.
    public struct Fetched: Equatable, Sendable {
        /// The stream.
        public var key: StreamKey
        /// The sender of the stream; `nil` if this replica does not know it.
        public var sender: Address?
        /// How far the device has stored it, as this replica knows.
        public var watermark: StreamNumber
        /// The messages held here, ascending.
        public var messages: [Message]
        /// Whether messages are missing here because they could not be read.
        public var isDamaged: Bool

        /// A fetched message.
        public struct Message: Equatable, Sendable {
            /// The message's number.
            public var number: StreamNumber
            /// The first of the lost numbers directly before this message; 0 if there are none.
            public var lostFrom: StreamNumber
            /// When the sender's gateway received it.
            public var sentAt: WallTime
            /// The encoded message.
            public var body: [UInt8]

            /// Makes a message.
            public init(
                number: StreamNumber, lostFrom: StreamNumber = 0, sentAt: WallTime, body: [UInt8]
            ) {
                self.number = number
                self.lostFrom = lostFrom
                self.sentAt = sentAt
                self.body = body
            }
        }

        /// Makes an answer.
        public init(
            key: StreamKey, sender: Address?, watermark: StreamNumber, messages: [Message], isDamaged: Bool = false
        ) {
            self.isDamaged = isDamaged
            self.key = key
            self.sender = sender
            self.watermark = watermark
            self.messages = messages
        }
    }
}

extension GatewayReply.Kind {
    /// Whether every slot in the reply meets a condition. True if there is none. A peer may name any number, so a reply
    /// is ignored if the ring does not have one of its slots.
    package func namesOnly(_ isValid: (Slot) -> Bool) -> Bool {
        switch self {
        case .push(let push): isValid(push.slot)
        case .announce(let slot, _, _, _, _), .receipt(let slot, _), .seen(let slot, _, _, _),
            .requested(let slot, _, _), .compared(let slot, _):
            isValid(slot)
        case .fanOutStored(let slots): slots.allSatisfy(isValid)
        case .replicated, .replicatedNewStream, .refused, .stale, .facts, .subscribed, .superseded, .deviceRemoved,
            .devicesChanged, .keysChanged, .accountDisabled, .settingsChanged, .tokenChanged, .readers, .unread,
            .requests, .fetched, .registerRead, .registerPromised, .registerAccepted, .registerConflict, .page,
            .confirmed, .collected, .behind, .finished, .accountsChecked, .erased, .accounts, .elsewhere:
            true
        }
    }
}
