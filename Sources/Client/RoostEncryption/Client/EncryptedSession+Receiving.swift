import RoostCore

extension EncryptedSession {
    /// The minimum time between two answers that this device gives by itself. Otherwise silent messages could be used
    /// to observe it.
    private static let answerPause = TimeSpan.seconds(3600)
    /// How many differing views of one person are checked in ten minutes.
    private static let comparisonsMax = 10

    /// A message has arrived. Acknowledge it after the transaction.
    public mutating func receive(
        _ incoming: Incoming, now: WallTime, random: inout some Randomness
    ) -> [Action] {
        if incoming.place.to.isGroup {
            receiveFromGroup(incoming, now: now)
        } else if isHeld(incoming), !isFormer(incoming.writer) {
            keep(incoming, as: nil)
        } else {
            open(incoming, now: now, mayFetch: true)
        }
        pump(now: now, random: &random)
        return finish()
    }

    /// Later messages of a person stay behind those that wait for the person's keys.
    private func isHeld(_ incoming: Incoming) -> Bool {
        unread.contains { $0.message == nil && $0.incoming.place.from == incoming.place.from }
    }

    /// `mayFetch` says whether the sender's chain was not just fetched.
    mutating func open(_ incoming: Incoming, now: WallTime, mayFetch: Bool, hasWaited: Bool = false) {
        if incoming.place.to.isGroup, incoming.body.first == PersonBody.format {
            return openSlot(incoming, now: now, hasWaited: hasWaited)
        }
        do throws(Refused) {
            let opened: KeyStore.Opened
            if incoming.place.to.isGroup {
                opened = try keys.open(
                    incoming.body, fromGroup: incoming.route, lifetimeSeconds: incoming.lifetimeSeconds,
                    hasWaited: hasWaited)
                compareGroup(opened, incoming.place, now: now)
            } else {
                opened = try keys.open(
                    incoming.body, route: incoming.route, lifetimeSeconds: incoming.lifetimeSeconds, now: now)
                compare(opened, incoming.place, now: now)
            }
            if opened.needsAnswer { answer(incoming.writer, now: now) }
            apply(opened.content, opened.id, incoming, now: now)
        } catch {
            refused(incoming, error.code, now: now, mayFetch: mayFetch)
        }
    }

    mutating func openAgain(_ waiting: UnreadMessage, now: WallTime) {
        dropUnread(waiting.id)
        open(waiting.incoming, now: now, mayFetch: false, hasWaited: true)
    }

    /// Counts a failure.
    public mutating func count(_ code: Refused.Code) {
        failures[code, default: 0] += 1
    }

    private mutating func refused(_ incoming: Incoming, _ code: Refused.Code, now: WallTime, mayFetch: Bool) {
        let isRemoved = keys[incoming.place.from].chain.index(removing: incoming.writer.device) != nil
        switch code {
        case .device where mayFetch && link.isOnline:
            keep(incoming, as: nil)
            fetchKeys(of: incoming.place.from)
        case .noSlot where incoming.isControl:
            break  // It was for other devices.
        // A new number with a key that was used before comes from a database that was restored from a backup.
        // An unknown device may be missing only from the chain of a server that was restored from one.
        case .device where !isRemoved, .noSlot, .session, .prekey, .tampered, .duplicate:
            // The sender key of a group can arrive after the message.
            if code != .session || !incoming.place.to.isGroup { count(code) }
            guard let message = incoming.id else { return }
            keep(incoming, as: message, nextTryAt: link.hasDrained ? now + UnreadMessage.firstTryDelay : nil)
            if !incoming.isControl, isListed { output.transaction.append(.waiting(incoming.place, message)) }
        case .format where !incoming.isControl && ![PersonBody.format, GroupBody.format].contains(incoming.body.first):
            let id: MessageID = MessageID(ofUnknown: incoming)
            output.transaction.append(.show(Message(id: id, place: incoming.place, content: .unknown)))
        case .device, .members:
            // The author may have written it in good faith, just before its removal.
            count(code)
            if !incoming.isControl, let id = incoming.id { output.transaction.append(.lost(incoming.place, id)) }
        case .replay, .format, .signature, .zeroSecret, .chain:
            count(code)
        }
    }

    mutating func keep(_ incoming: Incoming, as message: MessageID?, nextTryAt: WallTime? = nil) {
        // Unreadable messages stay for hours. They must leave room for those that only wait for a chain.
        let alike = unread.lazy.filter { ($0.message == nil) == (message == nil) }
        let ofPerson = alike.count { $0.incoming.place.from == incoming.place.from }
        guard alike.count < UnreadMessage.countMax, ofPerson < UnreadMessage.ofPersonMax else {
            if !incoming.isControl, let message = message ?? incoming.id {
                output.transaction.append(.lost(incoming.place, message))
            }
            return
        }
        let id = takeID()
        unread.append(UnreadMessage(id: id, incoming: incoming, message: message, nextTryAt: nextTryAt))
        changes.insert(.unread(id))
    }

    mutating func dropUnread(_ id: UInt64) {
        unread.removeAll { $0.id == id }
        changes.insert(.unread(id))
    }

    // MARK: What a message says

    private mutating func apply(_ content: Content, _ id: MessageID, _ incoming: Incoming, now: WallTime) {
        if incoming.place.to.isGroup, !content.isForWholeGroup { return }
        switch content {
        case .answer: break
        case .unknown where incoming.isControl: break
        case _ where !content.isObeyed(fromOwnAccount: incoming.writer.user == user) && !isListedOwn(incoming.writer):
            break
        case .verified(let marks): takeVerifiedMarks(marks, from: incoming.writer)
        case .lostIdentities(let lost): takeLostIdentities(lost, from: incoming.writer)
        case .groupKeys(let groupKeys):
            apply(groupKeys, from: incoming.writer, now: now)
        case .resend(let ids): resend(ids, to: incoming.writer, in: nil, now: now)
        case .resent(let id, let json, let to): replace(id, json, to: to, from: incoming.place.from, in: nil, now: now)
        case .text, .file, .edit, .deletion, .reaction, .lifetime, .lifetimes, .erasure, .fileRequest, .fileAnswer,
            .latestRequest, .latestAnswer, .secondTurn, .blocks, .received, .wantedFiles, .suppliedFiles, .transfer,
            .transferStopped, .transferReport, .unknown:
            output.transaction.append(.show(Message(id: id, place: incoming.place, content: content)))
            noteTalk(incoming.place, now: now)
        }
    }

    func isListedOwn(_ writer: Reader) -> Bool { writer.user == user && keys.ownChain.keys(of: writer.device) != nil }

    /// Remembers who must be told of changed devices. What another own device writes accepts its recipient here too.
    private mutating func noteTalk(_ place: Incoming.Place, now: WallTime) {
        if let other = place.to.user { meet(other, at: place.sentAt) }
        guard let other = place.conversation(of: user).user, place.from == user || people[other]?.isAccepted == true,
            now.since(people[other]?.talkedAt ?? 0) >= EncryptedSession.answerPause
        else { return }
        changePerson(other) { ($0.isAccepted, $0.talkedAt) = (true, now) }
    }

    /// The author of an unread message has sent it again; `nil` if it is gone. A name's new holder is not its author.
    mutating func replace(
        _ id: MessageID, _ json: [UInt8]?, to: Address?, from user: UserName, in group: Address?, now: WallTime
    ) {
        guard let waiting = unread.first(where: { $0.message == id && $0.incoming.place.from == user }) else { return }
        let incoming = waiting.incoming
        guard incoming.place.to.ifGroup == group || group == nil && waiting.asksDirectly else { return }
        if let json, incoming.place.sentAt >= people[user]?.holder.releasedAt ?? 0 {
            // Only the server has said to whom another own device wrote. It could move an erasure to another person.
            let mustName: Bool = group == nil && (user == self.user || incoming.place.to.isGroup)
            guard !mustName || to == incoming.place.to else { return count(.tampered) }
            do throws(Refused) {
                let content = try Content(json, lifetimeSeconds: incoming.lifetimeSeconds)
                // A message that was sent again cannot send others again.
                if case .resent = content { throw Refused(.format, "a resent message holds another one") }
                dropUnread(waiting.id)
                apply(content, id, incoming, now: now)
            } catch {
                count(error.code)
            }
        } else {
            dropUnread(waiting.id)
            if !incoming.isControl { output.transaction.append(.lost(incoming.place, id)) }
        }
    }

    // MARK: Answers and views

    /// Answers a device so that both get new keys, or so that it learns of this account's devices.
    private mutating func answer(_ reader: Reader, now: WallTime) {
        let person = people[reader.user]
        guard reader.user == user || person?.isAccepted == true, person?.isBlocked != true else { return }
        if let last = person?.answeredAt[reader.device], now.since(last) < EncryptedSession.answerPause {
            return
        }
        changePerson(reader.user) { $0.answeredAt[reader.device] = now }
        write(.answer, to: reader.user, only: [reader.device])
    }

    private mutating func compare(_ opened: KeyStore.Opened, _ place: Incoming.Place, now: WallTime) {
        if opened.agreement == .same {
            if people[place.from]?.mismatch != nil { changePerson(place.from) { $0.mismatch = nil } }
            // That device cannot upload what the server has lost.
            let lags: Bool = place.sentAt > link.restoredAt && opened.view.own < keys[place.from].chain.entries.count
            if lags, place.from != user, link.lagging.insert(place.from).inserted { fetchKeys(of: place.from) }
            return
        }
        guard people[place.from]?.mismatch?.isReported != true, let recipient = place.to.user else { return }
        let mismatch = PersonState.Mismatch(view: opened.view, to: recipient)
        // Nothing is sent while the own chain is fetched, so a flood of false views would stop all messages.
        let budget = Budget(limit: place.from == user ? .max : EncryptedSession.comparisonsMax)
        guard mismatch != people[place.from]?.mismatch,
            link.comparisons[place.from, default: budget].take(1, now: now) > 0
        else { return }
        changePerson(place.from) { $0.mismatch = mismatch }
        // The missing entries may be new.
        for user in Set([place.from, recipient]).sorted() { fetchKeys(of: user) }
    }

    /// Decides about views that did not agree, as soon as both chains were fetched.
    mutating func recheckMismatches(about fetched: UserName, now: WallTime) {
        for (user, person) in people.sorted(by: { $0.key < $1.key }) {
            guard let mismatch = person.mismatch, person.forks.offered == nil,
                fetched == user || fetched == mismatch.to,
                [user, mismatch.to].allSatisfy({ !link.fetching.contains($0) && link.unanswered[$0] == nil })
            else { continue }
            if mismatch.view.compare(with: keys[user].chain, keys[mismatch.to].chain) == .same {
                changePerson(user) { $0.mismatch = nil }
                continue
            }
            for lagging in Set([user, mismatch.to]) { link.backOff(lagging, now: now) }
            guard !mismatch.isReported else { continue }
            changePerson(user) { $0.mismatch?.isReported = true }
            tell(.chainsDiffer(user))
        }
    }
}
