import RoostCore

/// Reports of messages that this device cannot open. An `ack` makes the nodes say `delivered`, so the author must have
/// the report first.
extension EncryptedSession {
    /// How often the reports of one person make this device fetch their keys in ten minutes.
    private static let reportFetchesMax = 10

    /// The messages that wait for keys or for a repair, without those for clients only.
    public func unopened(where isWanted: (Incoming.Delivery) -> Bool) -> [UnopenedMessage] {
        let isAsking = !link.fetching.isEmpty || !link.groups.fetching.isEmpty
        var waiting = unread.map { (incoming: $0.incoming, awaitsAnswer: isAsking && $0.message == nil) }
        for group in groupItems.keys.sorted() {
            for case .message(let incoming) in groupItems[group, default: []].map(\.kind) {
                waiting.append((incoming, isAsking))
            }
        }
        return waiting.compactMap { incoming, awaitsAnswer in
            guard !incoming.isControl, incoming.place.from != user, isWanted(incoming.place.delivery),
                let id = incoming.id
            else { return nil }
            return UnopenedMessage(id: id, place: incoming.place, awaitsAnswer: awaitsAnswer)
        }
    }

    /// The restore of this account's home, if it may have lost reports of somebody with another identity.
    public func lossOfReports(from other: UserName) -> WallTime? {
        guard link.restoredAt > 0, other != user else { return nil }
        let isAsked: Bool = people[other]?.history.isAsked(after: link.lossMark) == true
        return hasGoneBack(other) || keys.contacts[other] != nil && !isAsked ? link.restoredAt : nil
    }

    /// The conversations for which a report is not `sent` yet.
    public var reporting: Set<Address> { Set(drafts.lazy.filter(\.isReport).map(\.to)) }

    /// Adds a message to the next report in a conversation.
    public mutating func report(_ id: MessageID, as state: Report.State, in conversation: Address) -> [Action] {
        var report = Report(state, [id])
        if let index = drafts.lastIndex(where: { $0.isReport && $0.to == conversation && $0.posted == nil }),
            let open = Report(body: drafts[index].content.bytes), open.state == state, open.ids.count < Content.listMax
        {
            report.ids = open.ids + report.ids
            drop(index)
        }
        // Somebody who lets the own mailbox fill up must not fill this outbox too.
        if drafts.count(where: { $0.isReport && $0.to == conversation }) < Content.listMax {
            let draft = Draft(
                id: takeID(), to: conversation, only: [], content: SecretBytes(report.body), isControl: true,
                lifetimeSeconds: 0)
            drafts.append(draft)
            changes.insert(.draft(draft.id))
        }
        return finish()
    }

    /// Posts the reports. They need neither keys nor the end of the backlog, which may wait for their `ack`.
    public mutating func postReports() -> [Action] {
        guard link.isOnline else { return [] }
        for (index, draft) in drafts.enumerated()
        where draft.isReport && draft.posted == nil && !link.paused.contains(draft.to) {
            let (body, message) = (draft.content.bytes, MessageID(ofPayload: draft.content.bytes))
            drafts[index].posted = Draft.Posted(message: message, readers: [])
            changes.insert(.draft(draft.id))
            output.transaction.append(
                .post(
                    Post(
                        id: draft.id, message: message, to: draft.to, body: body, isControl: true, lifetimeSeconds: 0,
                        seenOwn: 0, seenOther: 0)))
        }
        return finish()
    }

    /// Somebody has reported messages. If one of them may be from this account, the reason may be a new identity.
    public mutating func take(_ report: Report, from reader: UserName, in conversation: Address, now: WallTime)
        -> [Action]
    {
        let budget = Budget(limit: EncryptedSession.reportFetchesMax)
        if report.state != .opened, reader != user, identity(of: reader) != nil,
            !conversation.isGroup || copies.all.contains(where: { report.ids.contains($0.message) }),
            link.reportFetches[reader, default: budget].take(1, now: now) > 0
        {
            fetchKeys(of: reader)
        }
        return finish()
    }

    /// Gives a place to each message that has come before this device was linked. One that was away when it was added
    /// had no prekey, so it `wasLeftOut` of messages that were meant for it. Those need a line.
    mutating func showEarlyMessages(wasLeftOut: Bool = false) {
        for early in unread where !early.incoming.isControl {
            guard let id = early.message else { continue }
            let place: Incoming.Place = early.incoming.place
            output.transaction.append(wasLeftOut ? .waiting(place, id) : .waitedForLink(place, id))
        }
    }
}
