import RoostCore
import RoostEncryption
import RoostFrames

extension DeviceMachine {
    /// A frame has arrived.
    public mutating func received(_ frame: ServerFrame, now: Time) {
        advance(to: now)
        switch frame {
        case .welcome(let welcome) where session.link == .greeting:
            session.heldSenders = Set(encryption.reporting.map(\.text))
            // The retries leave before anything new.
            pass(frame)
            perform(
                encryption.connected(
                    hasLargeGroups: welcome.hasLargeGroups, restoredAt: welcome.restoredAt,
                    lostTimes: welcome.lostTimes.map(\.restoredAt), now: wall, random: &random))
            return encryption.pause(Set(session.state.outbound.compactMap { Address($0.to) }))
        case .error(let error): return refused(error)
        case .state(let state): return positionAnswered(state)
        case .receipt where !session.hasDrained, .groupReceipt where !session.hasDrained:
            // The backlog may hold a report about these messages.
            if reports.earlyReceipts.count < ReportState.earlyReceiptsMax { reports.earlyReceipts.append(frame) }
            return
        case .groupReceipt(let group, let progress):
            reports.countsAhead[group] = isAhead(progress, in: group) ? progress : nil
            guard reports.countsAhead[group] == nil else { return }
        case .drained:
            pass(frame)
            for receipt in exchange(&reports.earlyReceipts, with: []) { received(receipt, now: now) }
            return
        case .sent(let to, let stream, let upTo, let at):
            reports.full.remove(to)
            let unsent = session.stream(to: to.text).flatMap { $0.stream == stream ? $0.unsent : nil } ?? []
            let drafts = unsent.prefix { $0.number <= upTo }.compactMap(\.draft)
            pass(frame)
            for draft in drafts { sent(draft, at: at == 0 ? nil : at) }
            return
        case .accepted(let id, let to, _, _):
            let draft = session.stream(to: to.text)?.unsent.first { $0.id == id }?.draft
            if let draft, encryption.composedMessage(draft) != nil { step.effects.append(.accepted(draft)) }
        case .receipt(let receipt):
            if let user = receipt.reader.user, lossOfReports(from: user) != nil {
                guard reports.uncheckedReceipts.count < ReportState.earlyReceiptsMax else { return }
                reports.uncheckedReceipts.append(receipt)
                return refreshKeys(of: user)
            }
            step.history.append(.receipt(receipt))
        case .message(let message):
            reportMissed(before: message)
            if message.from.isGroup { reports.echoes.received(bytes: message.content.bytes.count) }
            pass(frame)
            if let progress = reports.countsAhead[message.from] {
                received(.groupReceipt(group: message.from, progress), now: now)
            }
            return
        default: break
        }
        pass(frame)
    }

    /// The nodes have answered about a chain of which this device had `known` entries.
    mutating func checkedKeys(of user: UserName, known: Int, _ answer: EncryptedSession.Answer) {
        if known > 0, blockedTimes.contains(user.text, at: .max), encryption.keys[user].chain.hasRecovery(after: known)
        {
            step.history.append(.beyondRepair(user, upTo: .highest))
        }
        guard !encryption.isFetching(user) else { return }
        switch answer {
        case .keys, .refused("NO_KEYS", _), .refused("UNKNOWN_USER", _):
            for receipt in reports.uncheckedReceipts where receipt.reader.user == user {
                step.history.append(.receipt(receipt))
                pass(.receipt(receipt))
            }
            reports.uncheckedReceipts.removeAll { $0.reader.user == user }
        default: break
        }
    }

    private mutating func pass(_ frame: ServerFrame) {
        withSession { $0.received(frame, now: $1, into: &$2) }
    }

    // MARK: Sending

    mutating func number(_ post: EncryptedSession.Post) {
        var message = ClientSession.OutboundStream.Message(id: 0, number: 0, body: post.body)
        message.kind = post.isControl ? MessageHeader.Kind.control.rawValue : nil
        message.lifetimeSeconds = post.lifetimeSeconds
        message.draft = post.id
        message.seen = SeenKeys(own: post.seenOwn, other: post.seenOther)
        if post.seenOwn == 0 { message.seen = nil }
        if post.to.isGroup, post.isControl, Report(body: post.body) != nil {
            reports.echoes.posted(post.body, to: post.to, now: instant)
        }
        withSession { _ = $0.queue(message, to: post.to, now: $1, into: &$2) }
        reportPlaces(ofLast: 1, to: post.to.text)
    }

    mutating func reportPlaces(ofLast count: Int, to: String) {
        guard let stream = session.stream(to: to) else { return }
        let key = StreamKey(device: encryption.keys.own.device, stream: stream.stream)
        for message in stream.unsent.suffix(count) {
            guard let draft = message.draft, let id = encryption.composedMessage(draft) else { continue }
            step.history.append(.encrypted(draft, id, key, message.number))
        }
    }

    private mutating func sent(_ draft: DraftID, at: WallTime?) {
        if let id = encryption.composedMessage(draft) { step.history.append(.sent(draft, id, at: at)) }
        perform(encryption.sent(draft, at: at, now: wall))
    }

    /// An error can take back a message that an earlier event of the same step wanted to write.
    mutating func dropWritesTakenBack(to: String) {
        let stream = session.stream(to: to)
        step.effects.removeAll { effect in
            guard case .write(.send(let send)) = effect, send.to == to else { return false }
            return send.stream != stream?.stream || stream?.unsent.contains { $0.id == send.id } != true
        }
    }

    private mutating func refused(_ error: ErrorFrame) {
        guard !positionRefused(error) else { return }
        if [.mailboxFull, .diskFull].contains(error.code), let to = Address(error.to) { reports.full.insert(to) }
        defer { dropWritesTakenBack(to: error.to) }
        if error.code == .staleKeys {
            let drafts = session.takeBack(error, now: instant).compactMap(\.draft)
            return perform(encryption.stale(Set(drafts), other: error.seen?.other ?? 0))
        }
        let before = session.stream(to: error.to)
        guard error.number == 0 || error.to.isEmpty || error.stream == before?.stream else { return }
        pass(.error(error))
        guard let before, !before.unsent.isEmpty else { return }
        guard let after = session.stream(to: error.to), !after.unsent.isEmpty else {
            // All were refused. An owner may hold some of them, so the next message begins another stream.
            session.state.outbound.removeAll { $0.to == error.to }
            for draft in before.unsent.compactMap(\.draft) {
                if encryption.composedMessage(draft) != nil {
                    step.history.append(.refused(draft, error.code, text: error.text))
                }
                perform(encryption.failed(draft))
            }
            return
        }
        guard after.stream != before.stream else { return }
        // The bodies stay the same: a reader who has one already knows it by its id.
        reportPlaces(ofLast: after.unsent.count, to: error.to)
        if error.code == .sequenceReused { perform(encryption.rolledBack()) }
    }

    // MARK: Receiving

    private mutating func reportMissed(before message: ServerFrame.Message) {
        guard message.lostFrom > 0, message.number > 0 else { return }
        let last = max(message.lostFrom.previous, session.watermark(from: message.from, message.key))
        let end: StreamNumber = message.endsGap ? message.number : message.number.previous
        guard last < end else { return }
        let conversation = message.content.header.origin?.to ?? message.from
        step.history.append(.missed(in: conversation, count: end.count(after: last)))
    }

    /// Handles a message that is new by its number.
    mutating func open(_ message: ServerFrame.Message) {
        if message.content.header.kind == .groupEvent { return takeEvent(message) }
        if message.endsGap { return }
        // The notice does not say to whom another device of this account had written.
        if message.content.header.kind == .expired, !message.key.isCopy {
            let delivery = Incoming.Delivery(from: message.from, key: message.key, number: message.number)
            return step.history.append(.expired(delivery, sentAt: message.sentAt))
        }
        if showsUnencrypted, showUnencrypted(message) { return }
        guard let incoming = Incoming(message, to: encryption.user) else { return }
        if incoming.place.from == encryption.user, incoming.place.key.device == encryption.keys.own.device {
            if !incoming.isControl, let id = incoming.id { step.history.append(.echo(id, incoming.place)) }
            reports.echoes.echoed(incoming.body, in: incoming.place.to)
        } else if incoming.isControl, let report = Report(body: incoming.body) {
            take(report, from: incoming.place)
        } else if blockedTimes.refuses(incoming) {
            refuse(incoming)
        } else {
            perform(encryption.receive(incoming, now: wall, random: &random))
        }
    }

    private mutating func refuse(_ incoming: Incoming) {
        guard !incoming.isControl, let id = incoming.id, let time = NoteSlot.time(in: incoming.body) else { return }
        step.history.append(.refusedCopy(from: incoming.place.from, firstSentAt: time))
        report(id, at: incoming.place, as: .lost)
    }

    private mutating func takeEvent(_ message: ServerFrame.Message) {
        guard message.from.isGroup else { return }
        let delivery = Incoming.Delivery(from: message.from, key: message.key, number: message.number)
        do throws(Refused) {
            let news = try GroupNews(event: message.body, in: message.from)
            step.history.append(.groupEvent(delivery, body: message.body, sentAt: message.sentAt))
            perform(encryption.takeNews(news, now: wall, random: &random))
        } catch {
            encryption.count(error.code)
        }
    }
}

extension BlockTimes {
    /// Whether a message comes again after a restore, and the nodes had dropped it for a block.
    func refuses(_ incoming: Incoming) -> Bool {
        guard !incoming.place.to.isGroup, let time = NoteSlot.time(in: incoming.body) else { return false }
        return contains(incoming.place.from.text, at: time.milliseconds)
    }
}

extension Incoming.Place {
    /// The place of a frame for `reader`; `nil` if no user has written it.
    init?(_ message: ServerFrame.Message, _ header: MessageHeader, to reader: UserName) {
        guard let author = (header.origin?.author ?? message.from).user else { return nil }
        self.init(
            from: author, to: header.origin?.to ?? Address(reader), key: header.origin?.key ?? message.key,
            number: header.origin?.number ?? message.number, sentAt: message.sentAt,
            delivery: Incoming.Delivery(from: message.from, key: message.key, number: message.number))
    }
}

extension Incoming {
    /// The message of a frame for `reader`; `nil` if it has no body of a client.
    init?(_ message: ServerFrame.Message, to reader: UserName) {
        let (header, body) = message.content.parts
        guard header.kind == .plain || header.kind == .control,
            let place = Place(message, header, to: reader)
        else { return nil }
        self.init(
            place: place, isControl: header.kind == .control, lifetimeSeconds: header.lifetimeSeconds,
            body: Array(body))
    }
}

extension ServerFrame.Message {
    /// Whether it stands for the last message of its gap. Another device may have that unread, so no `read` covers it.
    fileprivate var endsGap: Bool {
        lostFrom > 0 && content.header.kind == .expired && (!from.isGroup || content.header.origin == nil)
    }
}
