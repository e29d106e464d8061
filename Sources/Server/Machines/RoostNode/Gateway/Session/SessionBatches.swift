import RoostCore
import RoostFrames
import RoostMessages
import RoostRing
import RoostServerCore
import RoostSession

/// Addresses a session's batches. One counts as `sent` when a majority of the owners of each of its mailboxes has it on
/// disk.
///
/// If the account has other devices, each batch also goes to the user's own mailbox, on a separate stream
/// (``StreamKey/copy(of:to:stream:)``) with the same numbers. Copying starts with the first batch after another device
/// has joined the account, so the copy's stream may begin in the middle. The batch then says which numbers were never
/// part of it. To know that, the session asks the owners once how far the copy is.
package struct SessionBatches: Sendable {
    private var hasOtherDevices: Bool = false
    /// How far each stream has been copied to the other devices, for the streams that the session has asked about.
    private var copiedUpTo: [OutboundKey: StreamNumber] = [:]
    /// How many mailboxes still have to store a stream's current batch, if it goes to more than one.
    private var mailboxesLeft: [OutboundKey: Int] = [:]
    /// For each group with an open stream, the version of the member list that contained the user.
    private var listVersions: [Address: GroupVersion] = [:]

    package init() {}

    /// Notes the number of the account's devices. The change may not have been decided. A device wrongly added only
    /// causes unused copies; a removal of the last other device is ignored until the session reconnects.
    package mutating func devicesChanged(count: Int) { if count > 1 { hasOtherDevices = true } }

    mutating func note(_ version: GroupVersion, of group: Address) { listVersions[group] = version }

    func isCopying(_ key: OutboundKey) -> Bool { mailboxesLeft[key] != nil }

    /// Begins the copy of a batch, if it needs one. Messages to oneself and to groups do not.
    package mutating func beginCopy(
        _ batch: [OutboundMessage], of key: OutboundKey, by asker: GatewayCall.Asker, now: Instant
    ) -> SessionNeed? {
        guard hasOtherDevices, !key.to.isGroup, key.to != asker.user else { return nil }
        mailboxesLeft[key] = 2
        guard let copied = copiedUpTo[key] else { return .ask(.copyTop(key, batch)) }
        return copy(batch, of: key, after: copied, by: asker, now: now)
    }

    /// Sends a batch to the user's own mailbox, which has the stream up to `copied`.
    package mutating func copy(
        _ batch: [OutboundMessage], of key: OutboundKey, after copied: StreamNumber, by asker: GatewayCall.Asker,
        now: Instant
    ) -> SessionNeed? {
        guard let first = batch.first, let last = batch.last else { return nil }
        copiedUpTo[key] = max(copied, last.number)
        if copiedUpTo.count > Limits.openStreamsMax { copiedUpTo = [key: max(copied, last.number)] }
        var copy = GatewayCall.Batch(batch.withOrigins(key, by: asker), of: key, by: asker, now: now)
        (copy.request.recipient, copy.request.key) = (
            asker.user, .copy(of: asker.device, to: key.to, stream: key.stream)
        )
        copy.request.floor = copied.next < first.number ? first.number.previous : 0
        return .send(copy)
    }

    /// Sends a batch to its recipient. `mutating` avoids a copy of the session.
    package mutating func send(
        _ batch: [OutboundMessage], of key: OutboundKey, by asker: GatewayCall.Asker, now: Instant
    ) -> SessionNeed {
        guard key.to.isGroup else { return .send(.init(batch, of: key, by: asker, now: now)) }
        guard let version = listVersions[key.to] else { return .fail(key, "the stream was closed: open it again") }
        return .send(.init(batch.withOrigins(key, by: asker), of: key, by: asker, listVersion: version, now: now))
    }

    /// Counts a mailbox that has stored a stream's batch. Returns whether it was the last one.
    package mutating func stored(_ key: OutboundKey) -> Bool {
        guard let left = mailboxesLeft[key] else { return true }
        mailboxesLeft[key] = left > 1 ? left - 1 : nil
        return left == 1
    }

    /// Gives up a stream's batch. Returns whether it was on its way to several mailboxes.
    package mutating func giveUp(_ key: OutboundKey) -> Bool {
        guard mailboxesLeft.removeValue(forKey: key) != nil else { return false }
        copiedUpTo[key] = nil
        return true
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
