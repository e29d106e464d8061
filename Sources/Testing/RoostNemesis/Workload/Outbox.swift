import RoostCore

/// The messages from one device to its reader: numbered without gaps, sent again from the lowest one after each
/// disconnect, and marked as retries if they may have been sent before. Bodies are computed from their numbers, so only
/// sizes and times are stored.
package struct Outbox {
    /// One message to send now.
    package struct Item: Equatable {
        package let number: StreamNumber
        package let bytes: Int
        package let isRetry: Bool
    }

    /// The meaning of a `sent`.
    package enum Answer: Equatable {
        /// This many more messages are acknowledged.
        case progress(Int)
        /// It contains nothing new.
        case known
        /// It covers a number that was never sent.
        case neverWritten
    }

    private struct Unsent {
        var composedAt = Instant.zero
        var bytes = 0
    }

    private let window: Int
    // Message `number` is at index `number % window` until it is `sent`.
    private var unsent: [Unsent]
    /// The highest number of any message.
    package private(set) var composedUpTo: StreamNumber = 0
    /// The highest number that was ever sent.
    package private(set) var writtenUpTo: StreamNumber = 0
    /// The highest number that is acknowledged.
    package private(set) var sentUpTo: StreamNumber = 0
    // The next number to send on this connection.
    private var cursor: StreamNumber = 1
    /// After a refusal nothing is sent before this time.
    package private(set) var retryAt: Instant?
    private var failures: UInt64 = 0
    var gauge = StallGauge()

    private static let retryWaitFirst = TimeSpan.milliseconds(100)
    private static let doublingsMax: UInt64 = 4

    /// Creates an empty outbox; at most `window` messages wait for `sent`.
    package init(window: Int) {
        self.window = window
        unsent = Array(repeating: Unsent(), count: window)
    }

    /// Whether everything is `sent`.
    package var isEmpty: Bool { sentUpTo == composedUpTo }
    /// Whether no more messages may be composed.
    package var isFull: Bool { sentUpTo.distance(to: composedUpTo) >= window }

    private func place(of number: StreamNumber) -> Int { Int(number.rawValue) % window }

    /// When a message was composed; `nil` once a later one has taken its place.
    func composedAt(_ number: StreamNumber) -> Instant? {
        (0..<window).contains(number.distance(to: composedUpTo)) ? unsent[place(of: number)].composedAt : nil
    }

    /// A new connection: sending continues with the lowest number that is not `sent`.
    package mutating func connected() {
        cursor = sentUpTo.next
        retryAt = nil
    }

    /// Adds a message, with or without a connection. The outbox must not be full.
    package mutating func compose(bytes: Int, now: Instant) {
        precondition(!isFull, "\(window) messages wait already")
        if isEmpty { gauge.beganToWait(now) }
        composedUpTo = composedUpTo.next
        unsent[place(of: composedUpTo)] = Unsent(composedAt: now, bytes: bytes)
    }

    /// The next message to send on this connection.
    package mutating func next(now: Instant) -> Item? {
        if let retryAt {
            guard now >= retryAt else { return nil }
            self.retryAt = nil
        }
        guard cursor <= composedUpTo else { return nil }
        let item = Item(
            number: cursor, bytes: unsent[place(of: cursor)].bytes, isRetry: cursor <= writtenUpTo)
        writtenUpTo = max(writtenUpTo, cursor)
        cursor = cursor.next
        return item
    }

    /// The node reports all messages up to this number as `sent`. `latency` gets the time since each one was composed.
    package mutating func sent(upTo: StreamNumber, now: Instant, latency: (TimeSpan) -> Void) -> Answer {
        guard upTo <= writtenUpTo else { return .neverWritten }
        guard upTo > sentUpTo else { return .known }
        for number in sentUpTo.next...upTo { latency(now.since(unsent[place(of: number)].composedAt)) }
        let count = sentUpTo.distance(to: upTo)
        sentUpTo = upTo
        cursor = max(cursor, upTo.next)
        failures = 0
        gauge.progressed(now, isWaiting: !isEmpty)
        return .progress(count)
    }

    /// The node has rejected the stream: sends everything again after a pause that doubles each time.
    package mutating func refused(now: Instant) {
        guard retryAt == nil else { return }
        retryAt = now + Outbox.retryWaitFirst * (1 << min(failures, Outbox.doublingsMax))
        failures += 1
        cursor = sentUpTo.next
    }
}
