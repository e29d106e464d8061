import RoostCore
import RoostMessages

/// Estimates the age of messages from other nodes by relating their monotonic clocks to this one's. It works although
/// messages may be delayed and no two clocks agree.
///
/// The node asks a peer for its clock. At some point between the question at `asked` and the answer, the peer's clock
/// showed `answered`. So a message stamped `stamp` is at most `(now − asked) + (answered − stamp)` old. This never
/// underestimates the age, and overestimates it by at most the round trip of the question. After Cristian,
/// "Probabilistic clock synchronization", 1989.
struct PeerClocks: Sendable {
    /// How long an answer is valid: clocks drift, and machines are suspended.
    static let freshness = TimeSpan.seconds(30)
    /// How long to wait before repeating a question.
    static let retryInterval = TimeSpan.seconds(1)

    private struct Reading: Sendable {
        let asked: Instant
        let answered: Instant
    }

    private var readings: [NodeID: Reading] = [:]
    private var questions: [NodeID: Instant] = [:]
    /// Messages from nodes whose clock is not known yet.
    private var held: [(peer: NodeID, message: PresenceMessage)] = []

    /// The maximum age of something that a peer has stamped; `nil` if its clock is not known.
    func age(of stamp: Instant, by peer: NodeID, now: Instant) -> TimeSpan? {
        guard let reading = readings[peer] else { return nil }
        let since = now.since(reading.asked)
        guard stamp > reading.answered else { return since + reading.answered.since(stamp) }
        let later = stamp.since(reading.answered)
        // The stamp is in the future, so it comes from a different clock than the one that was asked.
        guard later <= since else { return nil }
        return TimeSpan(nanoseconds: since.nanoseconds - later.nanoseconds)
    }

    /// Whether to ask the peer for its clock now. If so, it is marked as asked.
    mutating func shouldAsk(_ peer: NodeID, now: Instant) -> Bool {
        if let reading = readings[peer], now.since(reading.asked) < PeerClocks.freshness { return false }
        if let asked = questions[peer], now.since(asked) < PeerClocks.retryInterval { return false }
        questions[peer] = now
        return true
    }

    /// Handles a peer's answer. Returns the messages that were waiting for it.
    mutating func answered(_ answered: Instant, by peer: NodeID, asked: Instant) -> [PresenceMessage] {
        // `WallClocks` asks for clocks as well.
        guard questions[peer] == asked else { return [] }
        questions[peer] = nil
        readings[peer] = Reading(asked: asked, answered: answered)
        let messages = held.filter { $0.peer == peer }.map(\.message)
        held.removeAll { $0.peer == peer }
        return messages
    }

    /// Keeps a message until the peer's clock is known. If that takes long, the message is too old anyway.
    mutating func hold(_ message: PresenceMessage, from peer: NodeID) {
        readings[peer] = nil
        guard held.count < Limits.typingsHeldMax else { return }
        held.append((peer, message))
    }

    /// Forgets a peer that has restarted or whose link is down: its clock is a different one, or no answer will come.
    mutating func forget(_ peer: NodeID) {
        readings[peer] = nil
        questions[peer] = nil
        held.removeAll { $0.peer == peer }
    }
}

extension TimeSpan {
    /// The sum of both, limited to the maximum.
    static func + (left: TimeSpan, right: TimeSpan) -> TimeSpan {
        let (sum, overflow) = left.nanoseconds.addingReportingOverflow(right.nanoseconds)
        return TimeSpan(nanoseconds: overflow ? .max : sum)
    }
}
