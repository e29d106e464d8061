import RoostConsensus
import RoostCore

/// An item of a replica's copy of a slot. Merging items is a union of maxima and sets: the order does not matter, and
/// neither do repetitions.
public enum CopyItem: Equatable, Sendable {
    /// A register's state on disk.
    case register(Address, RegisterState)
    /// A stream of a mailbox, without message bodies.
    case stream(Address, StreamCopy)
    /// A reader's progress with a stream that the mailbox's user sent.
    case receipt(ReplicaRequest.Receipt)
    /// When a device of the user was last active.
    case lastSeen(Address, at: WallTime)

    /// The user of the mailbox; `nil` for a register.
    package var mailboxUser: Address? {
        switch self {
        case .register: nil
        case .stream(let user, _): user
        case .receipt(let receipt): receipt.user
        case .lastSeen(let user, _): user
        }
    }

    /// Its size on the wire, with two bytes for each number of a stream.
    package var bytes: Int {
        switch self {
        case .register(let key, let state): 48 + key.length + state.value.count
        case .stream(let user, let stream):
            26 + user.length + stream.sender.length + stream.watermarks.count * 8 + stream.lost.count * 4
                + stream.pending.count * 2
        case .receipt(let receipt):
            38 + receipt.user.length + receipt.reader.length + receipt.progress.known.count * 13
                + receipt.progress.expired.runs.count * 4
        case .lastSeen(let user, _): 8 + user.length
        }
    }

    /// The position of this item, to continue after it.
    package var cursor: CopyCursor {
        switch self {
        case .register(let user, _):
            CopyCursor(user: user, part: .register, key: StreamKey(device: 0, stream: 0), reader: user)
        case .stream(let user, let stream): CopyCursor(user: user, part: .stream, key: stream.key, reader: user)
        case .receipt(let receipt):
            CopyCursor(user: receipt.user, part: .receipt, key: receipt.key, reader: receipt.reader)
        case .lastSeen(let user, _):
            CopyCursor(user: user, part: .lastSeen, key: StreamKey(device: 0, stream: 0), reader: user)
        }
    }
}

/// A replica's knowledge of a stream, without message bodies.
public struct StreamCopy: Equatable, Sendable {
    /// The stream.
    public var key: StreamKey
    /// The sender of the stream.
    public var sender: Address
    /// The positions of all readers that have any.
    public var watermarks: [Watermark]
    /// Runs of numbers that no owner has any more, ascending.
    public var lost: [Lost]
    /// The numbers of messages that some device has not stored and that this replica has on disk, ascending.
    public var pending: [StreamNumber]
    /// When the latest message was sent, in seconds since 1970; 0 if unknown.
    public var lastSentAtSeconds: UInt32

    /// A reader's position in the stream.
    public struct Watermark: Equatable, Sendable {
        /// The reader.
        public var reader: StreamReader
        /// The reader is done with everything up to this number.
        public var upTo: StreamNumber

        /// Makes a watermark.
        public init(by reader: StreamReader, upTo: StreamNumber) {
            self.reader = reader
            self.upTo = upTo
        }
    }

    /// A run of lost numbers.
    public struct Lost: Equatable, Sendable {
        /// The first number.
        public var from: StreamNumber
        /// The last number.
        public var upTo: StreamNumber

        /// Makes a run.
        public init(from: StreamNumber, upTo: StreamNumber) {
            self.from = from
            self.upTo = upTo
        }
    }

    /// Makes a copy.
    public init(
        key: StreamKey, sender: Address, watermarks: [Watermark], lost: [Lost] = [], pending: [StreamNumber],
        lastSentAtSeconds: UInt32 = 0
    ) {
        self.lastSentAtSeconds = lastSentAtSeconds
        self.key = key
        self.sender = sender
        self.watermarks = watermarks
        self.lost = lost
        self.pending = pending
    }
}

/// The position of the last copied item, from which the copy of a slot continues. Items are ordered by user, part,
/// stream and reader.
public struct CopyCursor: Equatable, Sendable {
    /// The kinds of items of one user, in copying order.
    public enum Part: UInt8, Comparable, Sendable, CaseIterable {
        /// The account's register.
        case register = 1
        /// The streams that others send to the user.
        case stream = 2
        /// Receipts for what the user sent.
        case receipt = 3
        /// When a device of the user was last active.
        case lastSeen = 40

        /// Compares by copying order.
        public static func < (left: Part, right: Part) -> Bool { left.rawValue < right.rawValue }
    }

    /// The user.
    public var user: Address
    /// The kind of item.
    public var part: Part
    /// The stream; zeros if the item has none.
    public var key: StreamKey
    /// The reader of a receipt; otherwise the user.
    public var reader: Address

    /// Makes a cursor.
    public init(user: Address, part: Part, key: StreamKey, reader: Address) {
        self.user = user
        self.part = part
        self.key = key
        self.reader = reader
    }
}

/// A page of a slot copy.
public struct CopyPage: Equatable, Sendable {
    /// The items: about ``bytesMax`` in total, or a single larger one.
    public var items: [CopyItem]
    /// Whole accounts. Only in the answer to ``ReplicaRequest/PullChanges``.
    public var bundles: [Bundle] = []
    /// Where to continue; `nil` after the last page.
    public var next: CopyCursor?

    /// The approximate maximum size of a page in bytes.
    public static let bytesMax = 64 * 1024

    /// Its size on the wire.
    package var bytes: Int {
        items.reduce(0) { $0 + $1.bytes } + bundles.reduce(0) { $0 + 35 + $1.head.whole.length + $1.body.count }
    }

    /// Makes a page.
    public init(items: [CopyItem], next: CopyCursor?) {
        self.items = items
        self.next = next
    }
}
