import RoostCore

/// Decides when the webhook hears that somebody waits for a person without keys: once a day for each person.
///
/// Such a message stays on its author's device, which asks for the keys again and again. Those questions bring the
/// retries, so nothing is stored, and none follows once the person has keys.
public struct KeylessNotices: Sendable {
    private static let usersMax: Int = 65_536
    private static let queuedMax: Int = 1024
    private static let sendingMax: Int = 4
    private static let retryPause: TimeSpan = .seconds(5)

    private var day: UInt64 = 0
    /// The people of this day, and when each may get another attempt.
    private var due: [Address: Instant] = [:]
    private var queue: [Push] = []
    private var sending: Int = 0

    /// Creates a machine that has told of nobody.
    public init() {}

    /// Notes a question for a person's keys. Returns the notice to send now, if any.
    public mutating func asked(for user: Address, now: Instant, wallTime: WallTime) -> Push? {
        let push: Push = Push(forKeyless: user, at: wallTime)
        if push.day != day { (day, due) = (push.day, [:]) }
        guard due[user].map({ $0 <= now }) ?? (due.count < Self.usersMax), queue.count < Self.queuedMax else {
            return nil
        }
        due[user] = .distantFuture
        queue.append(push)
        return next()
    }

    /// Handles the end of an attempt. Returns the notice to send now, if any.
    public mutating func finished(_ push: Push, _ outcome: PushOutcome, retryAfter: TimeSpan?, now: Instant) -> Push? {
        sending -= 1
        if outcome == .failed || outcome == .throttled, push.day == day {
            due[push.user] = now + min(max(retryAfter ?? Self.retryPause, Self.retryPause), .days(1))
        }
        return next()
    }

    private mutating func next() -> Push? {
        guard sending < Self.sendingMax, !queue.isEmpty else { return nil }
        sending += 1
        return queue.removeFirst()
    }
}
