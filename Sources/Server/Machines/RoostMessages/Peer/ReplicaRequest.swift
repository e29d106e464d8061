import RoostConsensus
import RoostCore

/// A gateway's request to the owners of a slot.
public struct ReplicaRequest: Equatable, Sendable {
    /// The slot that the request is about.
    public var slot: Slot
    /// Whether an owner in a region carries it out although it has nothing of the address.
    ///
    /// It fills the padding behind `slot`. At the end it would enlarge every peer message and every action.
    public var isPinned: Bool = false
    /// The sender's version of the slot: the fence. A replica with another version answers `stale`.
    public var version: SlotVersion
    /// The content.
    public var kind: Kind

    /// Makes a request.
    public init(slot: Slot, version: SlotVersion, kind: Kind) {
        self.slot = slot
        self.version = version
        self.kind = kind
    }

    /// The same request, pinned or not.
    public consuming func pinned(_ isPinned: Bool = true) -> ReplicaRequest {
        self.isPinned = isPinned
        return self
    }

    /// The content of a request.
    public enum Kind: Equatable, Sendable {
        /// Store these messages. Answered by `replicated` when they are durable.
        case replicate(Replicate)
        /// Report what is known of a stream. Answered by `facts`.
        case ask(Question)
        /// Push to this session from now on. Answered by `subscribed` or `superseded`.
        case subscribe(Subscribe)
        /// The session has ended. Not answered.
        case unsubscribe(user: Address, device: DeviceID, session: GatewayToken)
        /// The gateway does not know this session: drop its subscription. Not answered.
        case forget(session: GatewayToken)
        /// A device has stored a stream up to a number. Not answered: losing it causes a second delivery.
        case acknowledge(Acknowledge)
        /// A reader's progress with a stream that the mailbox's user sent. Answered only by `stale`, because receipts
        /// are maxima and may be repeated.
        case receipt(Receipt, token: GatewayToken)
        /// A device of the mailbox's user knows these receipts. Not answered: if lost, they are sent again.
        case receiptsKnown(ReceiptsKnown)
        /// Report the unread counts of a user's streams. Answered by `unread`.
        case askUnread(token: GatewayToken, user: Address)
        /// Report the waiting message requests. Answered by `requests`.
        case askRequests(token: GatewayToken, user: Address)
        /// Report each member's progress with a group's messages. Answered by `readers`.
        case askReaders(token: GatewayToken, group: Address)
        /// Read messages. Answered by `fetched`.
        case fetch(Fetch)
        /// Read a register without changing it. Answered by `registerRead`.
        case readRegister(token: GatewayToken, key: Address)
        /// Paxos phase one on a register. Answered by `registerPromised` or `registerConflict`.
        case prepareRegister(token: GatewayToken, key: Address, ballot: Ballot)
        /// Paxos phase two on a register. Answered by `registerAccepted` or `registerConflict`.
        case acceptRegister(token: GatewayToken, key: Address, ballot: Ballot, value: [UInt8])
        /// Send the slot's data after this cursor. Answered by `page`, only by current owners.
        case pull(token: GatewayToken, after: CopyCursor?)
        /// The same for what differs from the sender's copy, from cluster version 7 on.
        case pullChanges(PullChanges)
        /// Compare the slot's data with the sender's digest. Answered by `compared`.
        case compare(token: GatewayToken, digest: UInt64)
        /// Confirm that you own the slot and use this version of it. Answered by `confirmed`.
        case confirm(token: GatewayToken)
        /// Report the waiting messages in a group's mailbox. Answered by `collected` or `behind`.
        case collect(Collect)
        /// Messages of a group's mailbox are finished. Answered by `finished` when that is durable.
        case finish(Finish)
        /// Report which of these accounts differ. Answered by `accountsChecked`.
        case accountCheck(AccountCheck)
        /// Erase one side of a conversation. Answered by `erased` when that is durable.
        case erase(Erase)
        /// Close a gap. The first step is answered by `confirmed`, or by `behind` if this replica has no such gap.
        case closeGap(CloseGap)
        /// List the accounts after this one, with their digests. Answered by `accounts`.
        case listAccounts(token: GatewayToken, after: Address?)
        /// Merge a part of a backup. Answered by `confirmed` when that is durable, or by `behind` if it must come again
        /// without bundles.
        case restore(token: GatewayToken, RestoredData)
        /// Send a leaving user's data after this cursor. Answered by `page`, or by `behind` without this move's fence.
        case exportAccount(token: GatewayToken, user: Address, move: UInt64, after: CopyCursor?)
    }

    /// A batch of one stream's messages, numbers ascending.
    public struct Replicate: Equatable, Sendable {
        /// The gateway's operation.
        public var token: GatewayToken
        /// The user of the mailbox.
        public var recipient: Address
        /// The sender.
        public var sender: Address
        /// The stream.
        public var key: StreamKey
        /// Numbers up to this one were not for this mailbox; 0 if the stream began here.
        public var floor: StreamNumber
        /// The messages.
        public var messages: [Entry]
        /// The version of the group's member list in which the gateway found the sender; `nil` if the recipient is not
        /// a group.
        public var listVersion: GroupVersion?

        /// Makes a batch.
        public init(
            token: GatewayToken, recipient: Address, sender: Address, key: StreamKey, floor: StreamNumber = 0,
            messages: [Entry], listVersion: GroupVersion? = nil
        ) {
            self.floor = floor
            self.listVersion = listVersion
            self.token = token
            self.recipient = recipient
            self.sender = sender
            self.key = key
            self.messages = messages
        }

        /// A message of a batch.
        public struct Entry: Equatable, Sendable {
            /// The message's number.
            public var number: StreamNumber
            /// The first eight bytes of SHA-256 of the body.
            public var bodyHash: UInt64
            /// When the gateway received it.
            public var sentAt: WallTime
            /// Whether the client or its gateway has sent it before.
            public var isRetry: Bool
            /// The encoded message.
            public var body: [UInt8]

            /// Makes an entry.
            public init(
                number: StreamNumber, bodyHash: UInt64, sentAt: WallTime, isRetry: Bool, body: [UInt8]
            ) {
                self.number = number
                self.bodyHash = bodyHash
                self.sentAt = sentAt
                self.isRetry = isRetry
                self.body = body
            }
        }
    }

    /// A question about one stream and one mailbox.
    public struct Question: Equatable, Sendable {
        /// The gateway's operation.
        public var token: GatewayToken
        /// The user of the mailbox.
        public var mailbox: Address
        /// The stream: inbound for `top` and the watermarks, the user's own for the receipts.
        public var key: StreamKey
        /// The device whose watermark is requested; `nil` for none.
        public var device: DeviceID?
        /// The reader whose receipts are requested; `nil` for none.
        public var reader: Address?

        /// Makes a question.
        public init(
            token: GatewayToken, mailbox: Address, key: StreamKey, device: DeviceID? = nil, reader: Address? = nil
        ) {
            self.token = token
            self.mailbox = mailbox
            self.key = key
            self.device = device
            self.reader = reader
        }
    }

    /// A session that wants the pending and all new messages.
    public struct Subscribe: Equatable, Sendable {
        /// What a replica pushes to a session.
        public enum Mode: UInt8, Equatable, Sendable {
            /// Whole messages and receipts.
            case full = 1
            /// Only the numbers of messages, so that the gateway notices gaps.
            case numbers = 2
        }

        /// The gateway's session, which receives the pushes.
        public var session: GatewayToken
        /// Orders the sessions of one device: the highest number wins.
        public var sessionNumber: SessionNumber
        /// The user of the mailbox.
        public var user: Address
        /// The session's device.
        public var device: DeviceID
        /// What to push.
        public var mode: Mode
        /// Maximum number of messages that may be pushed and not acked.
        public var window: UInt32
        /// Streams with messages that the client has received but not acked. Pushing continues after them.
        public var resume: [Point]
        /// Whether the session believes that the person shares read receipts.
        public var sharesReads: Bool
        /// The gateway's wall clock, to compute the age of receipts.
        public var wallTime: WallTime
        /// Identifies the token that the session logged in with, see `Account.tokenMark(of:)`.
        public var tokenMark: UInt64

        /// A stream and how far the client has received it.
        public struct Point: Equatable, Sendable {
            /// The stream.
            public var key: StreamKey
            /// The highest number sent to the client.
            public var released: StreamNumber

            /// Makes a point.
            public init(key: StreamKey, released: StreamNumber) {
                self.key = key
                self.released = released
            }
        }

        /// Makes a subscription.
        public init(
            session: GatewayToken, sessionNumber: SessionNumber, user: Address, device: DeviceID, mode: Mode,
            window: UInt32,
            resume: [Point], sharesReads: Bool = true, wallTime: WallTime = 0, tokenMark: UInt64 = 0
        ) {
            self.tokenMark = tokenMark
            self.sharesReads = sharesReads
            self.wallTime = wallTime
            self.session = session
            self.sessionNumber = sessionNumber
            self.user = user
            self.device = device
            self.mode = mode
            self.window = window
            self.resume = resume
        }
    }

    /// A reader's position in a stream.
    public struct Acknowledge: Equatable, Sendable {
        /// The user of the mailbox.
        public var user: Address
        /// The reader whose position it is.
        public var reader: StreamReader
        /// The stream.
        public var key: StreamKey
        /// The sender of the stream.
        public var sender: Address
        /// The reader is done with everything up to this number.
        public var upTo: StreamNumber
        /// When the latest message of the stream was sent, in seconds since 1970. Only used in the log, and only for
        /// `StreamReader.deleted`.
        public var lastSentAtSeconds: UInt32 = 0

        /// Makes an acknowledgement.
        public init(user: Address, by reader: StreamReader, key: StreamKey, sender: Address, upTo: StreamNumber) {
            self.user = user
            self.reader = reader
            self.key = key
            self.sender = sender
            self.upTo = upTo
        }
    }

    /// A reader's progress with a stream.
    public struct Receipt: Equatable, Sendable {
        /// The user of the mailbox, who sent the stream.
        public var user: Address
        /// The stream.
        public var key: StreamKey
        /// The reader.
        public var reader: Address
        /// The progress and its times. In the log and in slot copies also which devices know it.
        public var progress: ReceiptProgress

        /// Makes a receipt.
        public init(user: Address, key: StreamKey, reader: Address, _ progress: ReceiptProgress) {
            self.user = user
            self.key = key
            self.reader = reader
            self.progress = progress
        }
    }

    /// Receipts that a device knows.
    public struct ReceiptsKnown: Equatable, Sendable {
        /// The user of the mailbox.
        public var user: Address
        /// The device.
        public var device: DeviceID
        /// The receipts.
        public var receipts: [StreamReceipt]

        /// Makes the message.
        public init(user: Address, device: DeviceID, receipts: [StreamReceipt]) {
            self.user = user
            self.device = device
            self.receipts = receipts
        }
    }

    /// A range of one stream to read.
    public struct Fetch: Equatable, Sendable {
        /// The gateway's operation.
        public var token: GatewayToken
        /// The user of the mailbox.
        public var user: Address
        /// The device that asks; `nil` for a replica.
        public var device: DeviceID?
        /// The stream.
        public var key: StreamKey
        /// The first requested number.
        public var from: StreamNumber
        /// Maximum number of messages.
        public var count: UInt32

        /// Makes a fetch.
        public init(
            token: GatewayToken, user: Address, device: DeviceID?, key: StreamKey, from: StreamNumber, count: UInt32
        ) {
            self.token = token
            self.user = user
            self.device = device
            self.key = key
            self.from = from
            self.count = count
        }
    }
}

extension ReplicaRequest.Kind {
    /// Whether a replica may carry out the request although it has lost a part of the slot. New, complete data may be
    /// stored, but nothing may be reported. Nor may it accept a register's value: it may have lost a promise.
    package var needsNoPast: Bool {
        switch self {
        // The group's member list may be the lost part, so the permission to write is unknown.
        case .replicate(let batch): batch.listVersion == nil
        case .acknowledge, .receipt, .receiptsKnown, .unsubscribe, .forget, .finish: true
        case .ask, .askUnread, .askRequests, .askReaders, .subscribe, .fetch, .readRegister, .prepareRegister,
            .acceptRegister, .pull, .pullChanges, .listAccounts, .restore, .exportAccount,
            .compare, .confirm, .collect, .accountCheck, .erase, .closeGap:
            false
        }
    }

    /// The token for a refusal; `nil` for requests that are never answered.
    package var token: GatewayToken? {
        switch self {
        case .replicate(let batch): batch.token
        case .ask(let question): question.token
        case .receipt(_, let token): token
        case .askUnread(let token, _), .askRequests(let token, _), .askReaders(let token, _): token
        case .subscribe(let subscribe): subscribe.session
        case .fetch(let fetch): fetch.token
        case .readRegister(let token, _), .prepareRegister(let token, _, _), .acceptRegister(let token, _, _, _),
            .pull(let token, _), .compare(let token, _), .confirm(let token):
            token
        case .pullChanges(let pull): pull.token
        case .listAccounts(let token, _), .restore(let token, _), .exportAccount(let token, _, _, _): token
        case .collect(let collect): collect.token
        case .finish(let finish): finish.token
        case .accountCheck(let accountCheck): accountCheck.token
        case .erase(let erase): erase.token
        case .closeGap(let close): close.isFinal ? nil : close.token
        case .unsubscribe, .forget, .acknowledge, .receiptsKnown: nil
        }
    }
}

extension ReplicaRequest.Replicate {
    /// Marks all messages as retries, because owners may have stored, delivered and dropped them already.
    package mutating func markAsRetry() {
        for index in messages.indices { messages[index].isRetry = true }
    }
}
