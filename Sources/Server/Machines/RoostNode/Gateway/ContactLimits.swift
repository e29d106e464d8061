import RoostCore
import RoostFrames
import RoostMessages
import RoostServerCore
import RoostSession

/// Limits how often an account turns to somebody new.
package struct ContactLimits: Sendable {
    /// Limits how often an account may name users who do not exist.
    private var unknownRecipients: KeyedBuckets<Address>?
    /// Limits how often an account's lists are read and changed because it writes to somebody new.
    private var acceptances = KeyedBuckets<Address>(Limits.acceptanceRate)

    package init() {}

    package mutating func limitUnknownRecipients(to rate: Rate?) { unknownRecipients = rate.map { KeyedBuckets($0) } }

    mutating func mayAccept(_ user: Address, now: Instant) -> Bool { acceptances.take(user, now: now) == nil }

    /// The error for a question about a recipient who does not exist. To stop clients that guess names, an account that
    /// names too many of them cannot contact anybody new for a while, whether that user exists or not.
    package mutating func refusal(
        of purpose: GatewayCall.Purpose, _ facts: GatewayReply.StreamFacts, by user: Address, now: Instant
    ) -> ErrorFrame? {
        switch purpose {
        case .checkRead, .queryRead, .copyTop, .ordered:
            return nil
        case .open(let key), .queryHeld(_, let key):
            // Only now, because any number of parallel guesses would pass a check before the question. A stream with
            // earlier messages is no guess.
            if facts.top == 0, !key.to.isGroup, let wait = unknownRecipients?.wait(user, now: now) {
                return .rateLimited(for: wait) { "too many unknown recipients: retry in \($0) ms" }
            }
            guard !facts.exists else { return nil }
            _ = unknownRecipients?.take(user, now: now)
            return ErrorFrame(.unknownUser, "no account named \(key.to)")
        }
    }
}
