import RoostCore
import RoostLog

/// Cleans one segment at a time, part by part. It offers a part to the shards; each answers when the part's live
/// records are durable elsewhere. After the last part, the file can be deleted.
struct LogCleaner {
    /// The next action.
    enum Step: Equatable {
        /// Offer the part of the segment that begins at this offset.
        case offer(segment: UInt32, from: Int)
        /// Delete the segment once everything written so far is on stable storage.
        case delete(segment: UInt32)
        /// Give up: a shard has not answered in time.
        case abandon(segment: UInt32)
    }

    private enum State {
        /// Can become ``offering``.
        case idle
        /// Between two parts. Can become ``offering``.
        case resting(UInt32, next: Int, until: Instant)
        /// A reader thread prepares a part for the shards. Can become ``waiting`` or ``idle``.
        case offering(UInt32)
        /// The shards have a part, and some have not answered. Can become any other state.
        case waiting(UInt32, shards: [Int], next: Int?, since: Instant)
    }

    private var state = State.idle
    /// An answer normally takes one or two group commits. A shard whose append was refused never answers.
    private static let answerSpanMax = TimeSpan.seconds(60)

    var isIdle: Bool {
        if case .idle = state { true } else { false }
    }

    /// When to go on, or to check whether all shards have answered.
    var nextDeadline: Instant {
        switch state {
        case .waiting(_, _, _, let since): since + LogCleaner.answerSpanMax
        case .resting(_, _, let until): until
        case .idle, .offering: .distantFuture
        }
    }

    mutating func begin(_ segment: UInt32) -> Step {
        state = .offering(segment)
        return .offer(segment: segment, from: 0)
    }

    mutating func offered(_ segment: UInt32, to shards: [Int], next: Int?, now: Instant) -> Step? {
        guard case .offering(segment) = state else { return nil }
        state = .waiting(segment, shards: shards, next: next, since: now)
        return advance()
    }

    /// `mayRest` says whether the part at an offset can wait.
    mutating func cleaned(_ segment: UInt32, by shard: Int, now: Instant, mayRest: (Int) -> Bool) -> Step? {
        guard case .waiting(segment, var shards, let next, let since) = state else { return nil }
        shards.removeAll { $0 == shard }
        if shards.isEmpty, let next, mayRest(next) {
            state = .resting(segment, next: next, until: now + CleanerPolicy.rest(afterPartOf: now.since(since)))
            return nil
        }
        state = .waiting(segment, shards: shards, next: next, since: since)
        return advance()
    }

    /// Gives a segment up between two parts. While shards have a part, their answers could be taken for later ones.
    mutating func stop(_ segment: UInt32) {
        if case .offering(segment) = state { state = .idle }
    }

    mutating func timerFired(now: Instant) -> Step? {
        if case .resting(let segment, let next, let until) = state, now >= until {
            state = .offering(segment)
            return .offer(segment: segment, from: next)
        }
        guard case .waiting(let segment, _, _, _) = state, now >= nextDeadline else { return nil }
        state = .idle
        return .abandon(segment: segment)
    }

    private mutating func advance() -> Step? {
        guard case .waiting(let segment, let shards, let next, _) = state, shards.isEmpty else { return nil }
        guard let next else {
            state = .idle
            return .delete(segment: segment)
        }
        state = .offering(segment)
        return .offer(segment: segment, from: next)
    }
}
