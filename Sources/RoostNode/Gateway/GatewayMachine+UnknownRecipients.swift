import RoostCore
import RoostSession

/// A limit on naming users who do not exist, to stop clients that guess names. Each miss counts as a user look-up. An
/// account over the limit cannot contact anybody new for a while, whether that user exists or not.
extension GatewayMachine {
    /// Whether the limit hides the answer to this question. If so, the client has been told when to retry.
    mutating func isRateLimited(
        _ purpose: QuestionOperation.Purpose, session: GatewayToken, of user: Address, now: Instant,
        into actions: inout [ShardAction]
    ) -> Bool {
        switch purpose {
        case .open(let key), .queryHeld(_, let key): if key.to.isGroup { return false }
        case .checkRead, .copyTop, .queryRead: return false
        }
        guard let wait = unknownRecipientLimit?.wait(user, now: now) else { return false }
        let milliseconds = wait.nanoseconds / 1_000_000 + 1
        let text = "too many unknown recipients: retry in \(milliseconds) ms"
        step(session, now: now, into: &actions) { machine, output in
            switch purpose {
            case .open(let key):
                machine.streamFailed(
                    key, .rateLimited, text, retryAfterMilliseconds: milliseconds, into: &output)
            case .queryHeld(let id, let key):
                machine.queryFailed(
                    id: id, key, .rateLimited, text, retryAfterMilliseconds: milliseconds, into: &output)
            case .checkRead, .copyTop, .queryRead:
                preconditionFailure("\(purpose) does not name a new recipient")
            }
        }
        return true
    }

    /// Counts a question about a user who does not exist.
    mutating func recipientNotFound(_ session: GatewayToken, now: Instant) {
        guard let user = sessions[session]?.machine.user else { return }
        _ = unknownRecipientLimit?.take(user, now: now)
    }
}
