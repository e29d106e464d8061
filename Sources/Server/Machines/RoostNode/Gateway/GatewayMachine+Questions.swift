import RoostCore
import RoostFrames
import RoostMessages
import RoostRing
import RoostServerCore
import RoostSession

/// A session's questions about a stream. A majority of the owners answers them.
extension GatewayMachine {
    mutating func ask(
        _ purpose: GatewayCall.Purpose, of session: GatewayToken, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let asker = sessions.asker(session) else { return }
        // A message without `sent`, and its ack, may be on one owner only.
        let goal: CallGoal = if case .checkRead = purpose { .all(grace: .seconds(3)) } else { .quorum }
        call(.question(purpose, asker), goal: goal, now: now, into: &actions)
    }

    /// Handles the end of a question's call.
    mutating func answered(
        _ purpose: GatewayCall.Purpose, of asker: GatewayCall.Asker, _ answers: Answers, now: Instant,
        into actions: inout [ShardAction]
    ) {
        let (session, user, device) = (asker.session, asker.user, asker.device)
        guard let index = sessions.index(forKey: session) else { return }
        let facts = answers.accepted.map(\.answer).facts
        let error =
            answers.end == .reached
            ? refusal(of: purpose, facts, by: user, now: now)
            : ErrorFrame(.unavailable, "only \(answers.tally) answered in time: try again")
        if let error {
            return failed(purpose, of: session, error, isTimeout: answers.end == .timedOut, now: now, into: &actions)
        }
        switch purpose {
        case .open(let key):
            step(session, now: now, into: &actions) { machine, output in
                machine.streamOpened(key, top: facts.top, keys: facts.keys, into: &output)
            }
            // On a stream with earlier messages the sender was already accepted.
            if facts.top == 0, key.to.kind == .user { accept(key.to, by: session, now: now, into: &actions) }
        case .checkRead(let key, let upTo, let sender) where upTo > facts.top && restoration(of: user) != nil:
            // The device may have messages that the backup lacks. Its read counts for those that the nodes know.
            guard facts.sender == sender else { return }
            step(session, now: now, into: &actions) { machine, output in
                let known = min(facts.top, max(facts.watermark, machine.releasedUpTo(key)))
                guard known > 0 else { return }
                machine.readConfirmed(key, upTo: known, from: sender, watermark: facts.watermark, into: &output)
            }
        case .checkRead(let key, let upTo, let sender):
            step(session, now: now, into: &actions) { machine, output in
                // The client claims who sent the stream. The owners know, and a receipt goes only to the real sender.
                guard facts.sender == sender else { return machine.readRefused(key, upTo: upTo, into: &output) }
                if upTo > 0, upTo <= facts.watermark {
                    machine.readConfirmed(key, upTo: upTo, from: sender, watermark: facts.watermark, into: &output)
                } else if upTo == 0 || upTo > facts.top {
                    machine.readRefused(key, upTo: upTo, into: &output)
                }
                // Otherwise a crash made the owners forget what the device has stored. They send it again, and the
                // client then repeats what the person has seen.
            }
        case .queryHeld(let id, let key):
            let state = ServerFrame.StreamState(
                id: id, to: key.to, stream: key.stream, heldUpTo: facts.top, deliveredUpTo: facts.deliveredUpTo,
                readUpTo: 0)
            ask(.queryRead(state), of: session, now: now, into: &actions)
        case .queryRead(var state):
            state.readUpTo = sessions.values[index].privacy.settings.sharesReads ? facts.receipt.readUpTo : 0
            state.deliveredUpTo = max(state.deliveredUpTo, facts.receipt.deliveredUpTo)
            step(session, now: now, into: &actions) { machine, output in machine.stateKnown(state, into: &output) }
        case .ordered(let key):
            step(session, now: now, into: &actions) { machine, output in
                let upTo = max(facts.deliveredUpTo, facts.watermark)
                machine.membershipEnded(key, orderedUpTo: upTo, GatewayReply.Refusal.notAMember.text, into: &output)
            }
        case .copyTop(let key, let batch):
            guard sessions.values[index].mailboxesLeft[key] != nil else { return }
            // A backup may have saved the copies before the originals. A floor would drop the copies that wait.
            if restoration(of: user) != nil, facts.watermark < facts.top, facts.top.next < batch.first?.number ?? 0 {
                let text = "a restore has lost a part of this stream: begin a new one"
                return failed(key, session: session, .sequenceReused, now: now, text, into: &actions)
            }
            sessions.values[index].copiedUpTo[key] = facts.top
            replicateCopy(key, batch, session: session, user: user, device: device, now: now, into: &actions)
        }
    }

    /// The error for a question about a recipient who does not exist. To stop clients that guess names, an account that
    /// names too many of them cannot contact anybody new for a while, whether that user exists or not.
    private mutating func refusal(
        of purpose: GatewayCall.Purpose, _ facts: GatewayReply.StreamFacts, by user: Address, now: Instant
    ) -> ErrorFrame? {
        switch purpose {
        case .checkRead, .queryRead, .copyTop, .ordered:
            return nil
        case .open(let key), .queryHeld(_, let key):
            // Only now, because any number of parallel guesses would pass a check before the question. A stream with
            // earlier messages is no guess.
            if facts.top == 0, !key.to.isGroup, let wait = unknownRecipientLimit?.wait(user, now: now) {
                return .rateLimited(for: wait) { "too many unknown recipients: retry in \($0) ms" }
            }
            guard !facts.exists else { return nil }
            _ = unknownRecipientLimit?.take(user, now: now)
            return ErrorFrame(.unknownUser, "no account named \(key.to)")
        }
    }

    /// Tells the session that its question has no answer.
    mutating func failed(
        _ purpose: GatewayCall.Purpose, of session: GatewayToken, _ error: ErrorFrame, isTimeout: Bool = false,
        now: Instant, into actions: inout [ShardAction]
    ) {
        if case .copyTop(let key, _) = purpose, sessions[session]?.mailboxesLeft[key] != nil {
            return failed(key, session: session, now: now, error.text, into: &actions)
        }
        let (code, text, wait) = (error.code, error.text, error.retryAfterMilliseconds)
        step(session, now: now, into: &actions) { machine, output in
            switch purpose {
            case .open(let key), .ordered(let key):
                machine.streamFailed(key, code, text, retryAfterMilliseconds: wait, into: &output)
            case .queryHeld(let id, let key):
                machine.queryFailed(id: id, key, code, text, retryAfterMilliseconds: wait, into: &output)
            case .queryRead(let state):
                machine.queryFailed(id: state.id, .init(to: state.to, stream: state.stream), code, text, into: &output)
            case .checkRead(let key, let upTo, let sender) where isTimeout:
                // The client is not waiting for an answer, so it would not notice the loss of its read.
                machine.checkRead(key, upTo: upTo, from: sender, now: now, into: &output)
            case .checkRead, .copyTop:
                // An overloaded node loses the read. The next one covers it: receipts are maxima.
                break
            }
        }
    }
}

extension ErrorFrame {
    /// `RATE_LIMITED`, with a text that names the wait in milliseconds.
    static func rateLimited(for wait: TimeSpan, _ text: (UInt64) -> String) -> ErrorFrame {
        let milliseconds = wait.nanoseconds / 1_000_000 + 1
        return ErrorFrame(.rateLimited, text(milliseconds), retryAfterMilliseconds: milliseconds)
    }
}
