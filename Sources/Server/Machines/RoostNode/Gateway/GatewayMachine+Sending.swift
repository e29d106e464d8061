import RoostCore
import RoostFrames
import RoostMessages
import RoostRing
import RoostServerCore
import RoostSession

/// Sending: a batch counts as `sent` when a majority of the owners of each of its mailboxes has it on disk.
extension GatewayMachine {
    mutating func replicate(
        _ key: OutboundKey, _ batch: [OutboundMessage], session: GatewayToken, user: Address, device: DeviceID,
        now: Instant, into actions: inout [ShardAction]
    ) {
        guard !key.to.isGroup else {
            return replicate(
                key, toGroup: batch, session: session, user: user, device: device, now: now, into: &actions)
        }
        if wantsCopies(key, session) {
            sessions[session]?.mailboxesLeft[key] = 2
            replicateCopy(key, batch, session: session, user: user, device: device, now: now, into: &actions)
        }
        replicate(
            batch, of: key, to: key.to, on: StreamKey(device: device, stream: key.stream), floor: 0, session: session,
            user: user, now: now, into: &actions)
    }

    /// Sends a batch from one of the session's streams to the owners of a mailbox.
    mutating func replicate(
        _ batch: [OutboundMessage], of key: OutboundKey, to recipient: Address, on streamKey: StreamKey,
        floor: StreamNumber, listVersion: GroupVersion? = nil, session: GatewayToken, user: Address,
        now: Instant, into actions: inout [ShardAction]
    ) {
        let messages = batch.map { message in
            ReplicaRequest.Replicate.Entry(
                number: message.number, bodyHash: SHA256.hash64(message.body),
                sentAt: message.sentAt, isRetry: message.isRetry, body: message.body)
        }
        let request = ReplicaRequest.Replicate(
            token: 0, recipient: recipient, sender: user, key: streamKey, floor: floor, messages: messages,
            listVersion: listVersion)
        let deadline = now + GatewayMachine.operationDeadline
        call(.batch(.init(session: session, key: key, request: request, deadline: deadline)), now: now, into: &actions)
    }

    /// Handles the end of a batch's call.
    mutating func replicated(
        _ batch: GatewayCall.Batch, _ answers: Answers, now: Instant, into actions: inout [ShardAction]
    ) {
        let (key, session) = (batch.key, batch.session)
        guard answers.end == .reached else {
            // One owner alone may know of a deletion that was never decided.
            let refusal =
                answers.refused.first { if case .refused(.unknownUser, _) = $0.answer { false } else { true } }
                ?? answers.refused.first
            guard answers.end == .refused, case .refused(let reason, let number) = refusal?.answer else {
                let text = "only \(answers.tally) stored the message in time: resend it as a retry"
                return failed(key, session: session, now: now, text, into: &actions)
            }
            guard reason != .notAMember else {
                return checkRemoval(of: FormerMember(session: session, key: key, now: now), now: now, into: &actions)
            }
            return failed(key, session: session, reason.errorCode, now: now, reason.text, at: number, into: &actions)
        }
        let isNewStream = answers.isQuorum { if case .replicatedNewStream = $0 { true } else { false } }
        if isNewStream, let first = batch.request.messages.first {
            // The owners have forgotten this stream since the session opened it, because everything before was
            // delivered. Without a floor readers would wait for the earlier numbers.
            var batch = batch
            batch.request.markAsRetry()
            batch.request.floor = first.number.previous
            return call(.batch(batch), timeout: batch.deadline.since(now), now: now, into: &actions)
        }
        if let index = sessions.index(forKey: session), let left = sessions.values[index].mailboxesLeft[key] {
            sessions.values[index].mailboxesLeft[key] = left > 1 ? left - 1 : nil
            guard left == 1 else { return }
        }
        step(session, now: now, into: &actions) { machine, output in machine.batchSent(key, into: &output) }
    }

    /// Gives up a stream's current batch in all mailboxes that it was sent to.
    mutating func failed(
        _ key: OutboundKey, session: GatewayToken, _ code: ErrorCode = .unavailable, now: Instant, _ text: String,
        at number: StreamNumber? = nil, into actions: inout [ShardAction]
    ) {
        if sessions[session]?.mailboxesLeft.removeValue(forKey: key) != nil {
            for id in calls.ids(where: { $0.isOfBatch(key, of: session) }) { calls.cancel(id) }
            sessions[session]?.copiedUpTo[key] = nil
        }
        step(session, now: now, into: &actions) { machine, output in
            machine.streamFailed(key, code, text, at: number, into: &output)
        }
    }
}

extension GatewayReply.Refusal {
    /// The code for the client.
    var errorCode: ErrorCode {
        switch self {
        case .reused: .sequenceReused
        case .mailboxFull, .shareFull: .mailboxFull
        case .diskFull: .diskFull
        case .overloaded: .overloaded
        case .unknownUser: .unknownUser
        case .blocked: .unavailable
        case .notAMember: .notAMember
        case .notAClientStream: .badNumber
        }
    }

    /// The explanation for the user.
    var text: String {
        switch self {
        case .reused: "another message had this number: begin a new stream"
        case .mailboxFull: "the recipient's mailbox is full: try again later"
        case .shareFull: "too many of your messages wait for this recipient: try again after they are delivered"
        case .diskFull: "the disks of the recipient's nodes are full: try again in a few minutes"
        case .overloaded: "the recipient's nodes are too busy: try again in a second"
        case .unknownUser: "the recipient's account was deleted: drop the messages to it"
        case .blocked: "the recipient's nodes disagree: try again"
        case .notAMember: "you are not in this group: drop the messages to it"
        case .notAClientStream: "stream number out of range: a stream is at most 2^63 - 1"
        }
    }
}
