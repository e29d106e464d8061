import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore

/// Answers to questions about one mailbox.
extension AccountTable {
    /// The length of the device chain of a mailbox's user, or the version of a group's member list. 0 if there is none.
    private func keysVersion(of mailbox: Address) -> UInt32 {
        if mailbox.isGroup { return UInt32(clamping: self.list(of: mailbox)?.version.rawValue ?? 0) }
        guard let register = mailbox.publishedKeys.flatMap({ self.register($0) }) else { return 0 }
        return UInt32(PublishedKeys.length(stored: register.durable.value))
    }

    /// What this owner knows of a stream. Its sender learns of deliveries only if it may see the presence.
    mutating func facts(_ question: ReplicaRequest.Question, _ presence: inout PresenceRegistry)
        -> GatewayReply.StreamFacts
    {
        var facts = GatewayReply.StreamFacts()
        let index = self.index(of: question.mailbox)
        facts.exists =
            register(question.mailbox).map { !$0.durable.value.isEmpty } ?? false
            && index.map { self[$0].accountState.isGone } != true
        facts.keys = keysVersion(of: question.mailbox)
        if let stream = stream(question.key, of: question.mailbox) {
            facts.top = stream.top
            facts.watermark = question.device.map(stream.watermark) ?? stream.goneUpTo
            let mayNotice: Bool = presence.mayNotice(stream.sender, of: question.mailbox, &self)
            facts.deliveredUpTo = mayNotice ? stream.deliveredUpTo : 0
            facts.sender = stream.sender
        }
        if let index, let reader = question.reader {
            let receipt = self[index].mailbox.receipts.entries[.init(stream: question.key, reader: reader)]
            facts.receipt = receipt?.progress.known(toNoneBut: []) ?? ReceiptProgress()
        }
        return facts
    }

    /// Whether a value that is about to count as durable begins a new identity.
    func beginsIdentity(_ value: [UInt8], at key: Address) -> Bool {
        guard key.whole.publishedKeys == key, case let before = register(key)?.durable.value ?? [], before != value
        else { return false }
        do throws(ByteReaderError) {
            let (old, new) = (try PublishedKeys(stored: before), try PublishedKeys(stored: value))
            return new.map { $0.chain > 1 && $0.identity != old?.identity } ?? false
        } catch {
            // Written by a later version, whose node tells the gateways itself.
            return false
        }
    }

    /// With this ballot, the replica counts as an acceptor of the account's value.
    func firmBallot(of user: Address) -> Ballot? { isFenced(user) ? nil : self.register(user)?.firmBallot }

    /// The accounts that differ here, including their state if it is newer.
    func mismatches(in accountCheck: ReplicaRequest.AccountCheck) -> [GatewayReply.AccountMismatch] {
        var mismatches: [GatewayReply.AccountMismatch] = []
        var bytes = 0
        for account in accountCheck.accounts where firmBallot(of: account.user) != account.ballot {
            let known = self.register(account.user)?.durable
            let newer = known.flatMap { $0.accepted > account.ballot && bytes < CopyPage.bytesMax ? $0 : nil }
            bytes += newer?.value.count ?? 0
            mismatches.append(.init(user: account.user, newer: newer))
        }
        return mismatches
    }

    /// How far each stream goes and how far the person has seen it. Leaves out copies of the user's own
    /// messages, groups that the user has left, and earlier memberships of a group.
    func unread(of user: Address, restoration: Restoration?) -> [GatewayReply.Unread] {
        var reported: [GatewayReply.Unread] = []
        let streams = self[user]?.mailbox.streams ?? DenseTable()
        // `nil` if none were recorded or this version cannot read them.
        let groups = register(user.part(.groups)).flatMap {
            $0.durable.value.isEmpty ? nil : JoinedGroups(stored: $0.durable.value)
        }
        var memberships: [DeviceID: StreamID] = [:]
        // A restore continues a membership on a second stream.
        let restored = restoration.map { StreamID(memberSince: $0.groupVersion) }
        for key in streams.keys where streams[key]?.sender.isGroup == true && key.stream != restored {
            memberships[key.device] = max(memberships[key.device] ?? 0, key.stream)
        }
        for key in streams.keys.sorted() where !key.isCopy {
            guard reported.count < Limits.unreadStreamsMax, let stream = streams[key], !stream.isHeldBack else {
                continue
            }
            if let group = stream.sender.group {
                guard groups?.contains(group) ?? true, key.stream >= memberships[key.device] ?? 0 else { continue }
            }
            reported.append(
                .init(
                    key: key, sender: stream.sender, top: stream.top, seenUpTo: stream.seenUpTo,
                    uncounted: stream.uncounted))
        }
        return reported
    }

    /// The answer to a fetch without its messages, and the messages that belong in it.
    func begin(_ fetch: ReplicaRequest.Fetch) -> (answer: GatewayReply.Fetched, wanted: [PendingMessage]) {
        var answer = GatewayReply.Fetched(key: fetch.key, sender: nil, watermark: 0, messages: [])
        var wanted: [PendingMessage] = []
        if let stream = self.stream(fetch.key, of: fetch.user) {
            answer.sender = stream.sender
            answer.watermark = fetch.device.map(stream.watermark) ?? stream.goneUpTo
            var bytes = 0
            // A device asks for messages that it knows of. Later ones may be waiting as a message request.
            let isHeldBack = stream.isHeldBack && fetch.device != nil
            let last = isHeldBack ? fetch.from : .highest
            for message in stream.pending
            where message.number >= fetch.from && message.number <= last && message.location != nil
                && wanted.count < Int(fetch.count)
            {
                // The sender is told of the expiry only after the acceptance. An earlier ack would say `delivered`.
                if isHeldBack, message.expiry == .expired { break }
                bytes += Int(message.bodyBytes)
                if bytes > Limits.batchBytesMax, !wanted.isEmpty { break }
                wanted.append(message)
            }
            if wanted.isEmpty, let notice = noticeOfLostEnd(of: stream, fetch) { answer.messages = [notice] }
        }
        return (answer, wanted)
    }

    /// Stands in for the last lost message. It is never stored, and the gateway gives it a time.
    private func noticeOfLostEnd(
        of stream: InboundStream, _ fetch: ReplicaRequest.Fetch
    ) -> GatewayReply.Fetched.Message? {
        guard let device = fetch.device, let end = stream.lostEnd(fetch.key, for: device), end.upTo >= fetch.from else {
            return nil
        }
        return .init(
            number: end.upTo, lostFrom: max(end.from, fetch.from), sentAt: 0, body: MessageContent.expired.bytes)
    }

    /// Completes that answer with the bodies read from the log, leaving out unreadable ones.
    func complete(
        _ answer: GatewayReply.Fetched, user: Address, device: DeviceID?, _ messages: [PendingMessage],
        bodies: [[UInt8]?]
    ) -> GatewayReply.Fetched {
        var answer = answer
        let stream = self.stream(answer.key, of: user)
        for (message, body) in zip(messages, bodies) {
            guard let body else {
                answer.isDamaged = true
                continue
            }
            answer.messages.append(
                .init(
                    number: message.number, lostFrom: stream?.lostFrom(before: message.number, for: device) ?? 0,
                    sentAt: message.sentAt, body: body))
        }
        return answer
    }
}
