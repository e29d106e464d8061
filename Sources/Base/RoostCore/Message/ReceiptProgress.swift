/// How far a reader has got with a stream, and which of the sender's devices know it. All values only increase. Merging
/// takes their maximum: order and repetition do not matter.
public struct ReceiptProgress: Equatable, Sendable {
    /// The receipts that one of the sender's devices has confirmed.
    public struct Known: Equatable, Sendable {
        /// The device.
        public let device: DeviceID
        /// The highest `deliveredUpTo` that it has confirmed.
        public var deliveredUpTo: StreamNumber
        /// The highest `readUpTo` that it has confirmed.
        public var readUpTo: StreamNumber
        /// How many expired messages it has confirmed.
        public var expired: UInt64

        /// Creates an entry.
        public init(device: DeviceID, deliveredUpTo: StreamNumber, readUpTo: StreamNumber, expired: UInt64 = 0) {
            self.device = device
            self.deliveredUpTo = deliveredUpTo
            self.readUpTo = readUpTo
            self.expired = expired
        }
    }

    /// The maximum number of remembered devices: those of the user, and some former ones.
    public static let knownMax = 4 * Limits.devicesMax

    /// Which parts of the progress have increased.
    public struct Rise: Equatable, Sendable {
        /// The delivered number has increased, or more messages have expired.
        public var isOfDelivered = false
        /// The read number has increased.
        public var isOfReads = false
        /// The erased number has increased.
        public var isOfErasure = false
        /// A device has confirmed more.
        public var isOfKnown = false

        /// Creates a rise in which nothing has increased.
        public init() {}

        /// Whether any part has increased.
        public var isAny: Bool { isOfDelivered || isOfReads || isOfErasure || isOfKnown }
    }

    /// The number up to which a device of the reader has stored the stream.
    public private(set) var deliveredUpTo: StreamNumber
    /// The number up to which the reader has read the stream.
    public private(set) var readUpTo: StreamNumber
    /// When `deliveredUpTo` last increased, by the clock of the reader's node, in milliseconds since 1970; 0 if
    /// unknown.
    public private(set) var deliveredAt: WallTime
    /// When `readUpTo` last increased.
    public private(set) var readAt: WallTime
    /// Messages that expired before any device of the reader had stored them.
    public private(set) var expired: NumberRuns
    /// The conversation was erased up to this number: earlier progress is dropped.
    public private(set) var erasedUpTo: StreamNumber
    /// What the sender's devices have confirmed, sorted by device.
    public private(set) var known: [Known]

    /// Creates a progress. A read message also counts as delivered.
    public init(
        deliveredUpTo: StreamNumber = 0, readUpTo: StreamNumber = 0, deliveredAt: WallTime = 0,
        readAt: WallTime = 0, expired: NumberRuns = NumberRuns(), erasedUpTo: StreamNumber = 0,
        known: [Known] = []
    ) {
        self.deliveredUpTo = max(deliveredUpTo, readUpTo)
        self.readUpTo = readUpTo
        self.deliveredAt = deliveredUpTo < readUpTo ? readAt : deliveredAt
        self.readAt = readAt
        self.expired = expired
        self.erasedUpTo = erasedUpTo
        self.known = known.sorted { $0.device < $1.device }
        erase()
    }

    /// Drops the progress up to the erased number.
    private mutating func erase() {
        guard erasedUpTo > 0 else { return }
        if deliveredUpTo <= erasedUpTo { (deliveredUpTo, deliveredAt) = (0, 0) }
        if readUpTo <= erasedUpTo { (readUpTo, readAt) = (0, 0) }
        expired.remove(upTo: erasedUpTo)
    }

    /// When the progress last increased.
    public var roseAt: WallTime { max(deliveredAt, readAt) }

    /// Merges another progress by taking the maximum of each value. For equal numbers the earlier time counts, because
    /// that is when the number was reached.
    public mutating func merge(_ other: ReceiptProgress) -> Rise {
        var rise = Rise()
        let (delivered, read, ended, erased) = (deliveredUpTo, readUpTo, expired.count, erasedUpTo)
        func merge(
            _ number: inout StreamNumber, _ time: inout WallTime, _ otherNumber: StreamNumber, _ otherTime: WallTime
        ) {
            if otherNumber > number {
                (number, time) = (otherNumber, otherTime)
            } else if otherNumber == number, otherTime > 0 {
                time = time == 0 ? otherTime : min(time, otherTime)
            }
        }
        merge(&deliveredUpTo, &deliveredAt, other.deliveredUpTo, other.deliveredAt)
        merge(&readUpTo, &readAt, other.readUpTo, other.readAt)
        _ = expired.formUnion(other.expired)
        erasedUpTo = max(erasedUpTo, other.erasedUpTo)
        erase()
        rise.isOfErasure = erasedUpTo > erased
        rise.isOfDelivered = deliveredUpTo > delivered || expired.count > ended
        rise.isOfReads = readUpTo > read
        for one in other.known where learn(one) { rise.isOfKnown = true }
        return rise
    }

    /// Records what a device has confirmed. Returns `false` if that was known already.
    public mutating func learn(_ other: Known) -> Bool {
        guard let index = known.firstIndex(where: { $0.device >= other.device }) else {
            guard known.count < ReceiptProgress.knownMax else { return false }
            known.append(other)
            return true
        }
        guard known[index].device == other.device else {
            guard known.count < ReceiptProgress.knownMax else { return false }
            known.insert(other, at: index)
            return true
        }
        let before = known[index]
        known[index].deliveredUpTo = max(before.deliveredUpTo, other.deliveredUpTo)
        known[index].readUpTo = max(before.readUpTo, other.readUpTo)
        known[index].expired = max(before.expired, other.expired)
        return known[index] != before
    }

    /// Whether a device has confirmed all of the progress. With `butReads`, for a device that is not shown reads, only
    /// the rest counts.
    public func isKnown(to device: DeviceID, butReads: Bool = false) -> Bool {
        let known = known.first { $0.device == device }
        return known?.deliveredUpTo ?? 0 >= deliveredUpTo && (butReads || known?.readUpTo ?? 0 >= readUpTo)
            && known?.expired ?? 0 >= expired.count
    }

    /// Whether this progress includes another one, apart from times and confirmations.
    public func covers(_ other: ReceiptProgress) -> Bool {
        erasedUpTo >= other.erasedUpTo && max(deliveredUpTo, erasedUpTo) >= other.deliveredUpTo
            && max(readUpTo, erasedUpTo) >= other.readUpTo
            && expired.count >= other.expired.remaining(above: erasedUpTo)
    }

    /// The same progress with the confirmations of these devices only.
    public func known(toNoneBut devices: [DeviceID]) -> ReceiptProgress {
        var progress = self
        progress.known.removeAll { !devices.contains($0.device) }
        return progress
    }
}
