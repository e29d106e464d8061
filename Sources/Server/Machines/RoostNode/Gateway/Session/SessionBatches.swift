import RoostCore
import RoostFrames
import RoostMessages
import RoostRing
import RoostServerCore
import RoostSession

/// Addresses a session's batches. One counts as `sent` when a majority of the owners of each of its mailboxes has it on
/// disk.
///
/// If the account has other devices, each batch then goes to the user's own mailbox, on a separate stream
/// (``StreamKey/copy(of:to:stream:)``) with the same numbers. Those devices show a copy as sent, so it waits until the
/// recipient's mailbox has the batch. Copying starts with the first batch after another device has joined the account,
/// so the copy's stream may begin in the middle. The batch then says which numbers were never part of it. To know that,
/// the session asks the owners once how far the copy is.
package struct SessionBatches: Sendable {
    private var hasOtherDevices: Bool = false
    /// How far each stream is copied to the other devices. There is no entry during a copy, or after a failure.
    private var copiedUpTo: [OutboundKey: StreamNumber] = [:]
    /// For each group with an open stream, the version of the member list that contained the user.
    private var listVersions: [Address: GroupVersion] = [:]

    package init() {}

    /// Notes the number of the account's devices. The change may not have been decided. A device wrongly added only
    /// causes unused copies; a removal of the last other device is ignored until the session reconnects.
    package mutating func devicesChanged(count: Int) { if count > 1 { hasOtherDevices = true } }

    mutating func note(_ version: GroupVersion, of group: Address) { listVersions[group] = version }

    /// Sends a batch to its recipient. `mutating` avoids a copy of the session.
    package mutating func send(
        _ batch: [OutboundMessage], of key: OutboundKey, by asker: GatewayCall.Asker, now: Instant
    ) -> SessionNeed {
        guard key.to.isGroup else {
            var call: GatewayCall.Batch = GatewayCall.Batch(batch, of: key, by: asker, now: now)
            if hasOtherDevices, key.to != asker.user { call.uncopied = batch }
            return .send(call)
        }
        guard let version = listVersions[key.to] else { return .fail(key, "the stream was closed: open it again") }
        return .send(.init(batch.withOrigins(key, by: asker), of: key, by: asker, listVersion: version, now: now))
    }

    /// A mailbox has stored a batch. Returns the next step of its copy; `nil` if the batch is `sent`.
    package mutating func stored(_ batch: GatewayCall.Batch, now: Instant) -> SessionNeed? {
        if batch.request.key.isCopy {
            if copiedUpTo.count >= Limits.openStreamsMax { copiedUpTo = [:] }
            copiedUpTo[batch.key] = batch.copiedUpTo
        }
        guard let question = batch.copyTop else { return nil }
        guard let copied = copiedUpTo.removeValue(forKey: batch.key) else { return .ask(question) }
        return .copy(batch.uncopied, of: batch.key, after: copied, by: batch.asker, now: now)
    }
}

extension SessionNeed {
    /// Sends a batch to the user's own mailbox, which has the stream up to `copied`.
    package static func copy(
        _ batch: [OutboundMessage], of key: OutboundKey, after copied: StreamNumber, by asker: GatewayCall.Asker,
        now: Instant
    ) -> SessionNeed {
        let (first, last): (StreamNumber, StreamNumber) = (batch[0].number, batch[batch.count - 1].number)
        var copy: GatewayCall.Batch = GatewayCall.Batch(batch.withOrigins(key, by: asker), of: key, by: asker, now: now)
        copy.request.recipient = asker.user
        copy.request.key = .copy(of: asker.device, to: key.to, stream: key.stream)
        copy.request.floor = copied.next < first ? first.previous : 0
        copy.copiedUpTo = max(copied, last)
        return .send(copy)
    }

    /// The same, after the owners have said how far the copy is.
    static func copy(
        _ batch: [OutboundMessage], of key: OutboundKey, after facts: GatewayReply.StreamFacts,
        by asker: GatewayCall.Asker, _ view: GatewayView, now: Instant
    ) -> SessionNeed {
        // A backup may have saved the copies before the originals. A floor would drop the copies that wait.
        if view.restoration(of: asker.user) != nil, facts.watermark < facts.top, facts.top.next < batch[0].number {
            return .fail(key, "a restore has lost a part of this stream: begin a new one", code: .sequenceReused)
        }
        return .copy(batch, of: key, after: facts.top, by: asker, now: now)
    }
}

extension [OutboundMessage] {
    /// The same messages with their author, recipient and stream in the header. The members of a group and the sender's
    /// other devices get them on another stream than the author's.
    fileprivate func withOrigins(_ key: OutboundKey, by asker: GatewayCall.Asker) -> [OutboundMessage] {
        let stream = StreamKey(device: asker.device, stream: key.stream)
        return map { message in
            var (header, body) = MessageContent(bytes: message.body).parts
            header.origin = MessageOrigin(author: asker.user, to: key.to, key: stream, number: message.number)
            let bytes: [UInt8] = MessageContent(header, body: body).bytes
            return OutboundMessage(
                number: message.number, body: bytes, isRetry: message.isRetry, sentAt: message.sentAt)
        }
    }
}

extension GatewayCall.Batch {
    fileprivate init(
        _ batch: [OutboundMessage], of key: OutboundKey, by asker: GatewayCall.Asker, listVersion: GroupVersion? = nil,
        now: Instant
    ) {
        let messages = batch.map { message in
            ReplicaRequest.Replicate.Entry(
                number: message.number, bodyHash: SHA256.hash64(message.body), sentAt: message.sentAt,
                isRetry: message.isRetry, body: message.body)
        }
        let request = ReplicaRequest.Replicate(
            token: 0, recipient: key.to, sender: asker.user, key: StreamKey(device: asker.device, stream: key.stream),
            floor: 0, messages: messages, listVersion: listVersion)
        self.init(session: asker.session, key: key, request: request, deadline: now + GatewayMachine.operationDeadline)
    }

    /// The question that its copy needs; `nil` if it has none.
    var copyTop: GatewayCall.Purpose? { uncopied.isEmpty ? nil : .copyTop(key, uncopied) }

    /// Who has sent a batch that is no copy.
    var asker: GatewayCall.Asker {
        GatewayCall.Asker(session: session, user: request.sender, device: request.key.device)
    }

    /// What follows the end of the batch's call; `nil` if the mailbox has it.
    func need(after answers: GatewayCalls.Answers, now: Instant) -> SessionNeed? {
        guard answers.end == .reached else {
            // One owner alone may know of a deletion that was never decided.
            let refusal =
                answers.refused.first { if case .refused(.unknownUser, _) = $0.answer { false } else { true } }
                ?? answers.refused.first
            guard answers.end == .refused, case .refused(let reason, let number) = refusal?.answer else {
                return .fail(key, "only \(answers.tally) stored the message in time: resend it as a retry")
            }
            guard reason == .notAMember else { return .fail(key, reason.text, code: reason.errorCode, at: number) }
            return .read(key.to, .removal(key, deadline: now + GatewayMachine.operationDeadline))
        }
        let isNewStream = answers.isQuorum { if case .replicatedNewStream = $0 { true } else { false } }
        guard isNewStream, let first = request.messages.first else { return nil }
        // The owners have forgotten this stream since the session opened it, because everything before was delivered.
        // Without a floor readers would wait for the earlier numbers.
        var batch = self
        batch.request.markAsRetry()
        batch.request.floor = first.number.previous
        return .send(batch)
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
