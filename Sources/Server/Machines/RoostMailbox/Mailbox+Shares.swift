import RoostCore
import RoostServerCore

/// How much of the mailbox each sender may use. Only messages that no device of the person has stored count. Messages
/// that just an old, unused device lacks do not.
extension Mailbox {
    /// The messages that no device of the person has stored.
    public var waiting: Volume { people.total + groups.total }

    /// The messages that some device has stored and another has not.
    public var lagging: Volume { Volume(messages: pendingMessages, bytes: pendingBytes) - waiting }

    /// Whether the mailbox has room for a message from a person.
    func room(for sender: Address, on key: StreamKey, limits: MailboxLimits) -> AppendDecision {
        // Fully acked messages are deleted within seconds and do not count. This limit covers the case that the
        // deletion is delayed.
        guard fullyAckedMessages < 2 * limits.whole.messages, fullyAckedBytes < 2 * limits.whole.bytes else {
            return .mailboxFull
        }
        let waiting = people.total
        // Usually less is waiting than any single share allows.
        guard !waiting.isBelow(limits.stranger), !key.isCopy else { return .append }
        // A group's backlog has no share. It fills the mailbox, and then still takes what was `sent`.
        if sender.kind == .part { return waiting.isBelow(limits.whole + limits.whole) ? .append : .mailboxFull }
        let isStranger = isStranger(sender)
        guard people.volume(of: sender).isBelow(isStranger ? limits.stranger : limits.contact) else {
            return .shareFull
        }
        guard waiting.isBelow(limits.whole), !isStranger || people.strangers.isBelow(limits.strangers) else {
            return .mailboxFull
        }
        return .append
    }

    /// Whether there is room for the body of a group message. Its number is always recorded.
    func hasRoom(forGroupMessageOf author: Address, on key: StreamKey, limits: MailboxLimits) -> Bool {
        if groups.total.isBelow(limits.groupAuthor) { return true }
        guard groups.volume(of: author).isBelow(limits.groupAuthor) else { return false }
        // Events are never left out, so they must take no room from messages.
        guard (groups.total - groups.events).isBelow(limits.groups) else { return false }
        let strangers: Volume = groups.strangers - groups.events
        guard !strangers.isBelow(limits.strangersGroups), isStranger(author) else { return true }
        // Anybody can add the person to a group. To read it shows that the person wants it.
        return streams[key]?.mark(of: .person) ?? 0 > 0 && strangers.isBelow(limits.groupStrangers)
    }

    /// Whether the user has had no contact with a sender so far. For a group's mailbox nobody is a stranger.
    func isStranger(_ sender: Address) -> Bool {
        guard !hasFixedDevices else { return false }
        // A group is the author of its events, which any of its members can cause.
        if sender.isGroup { return true }
        switch consent.standing(of: sender) {
        case .contact, .accepted: return false
        case .stranger, .asking, .blocked: return true
        }
    }

    /// Determines again which authors are strangers, after the user's lists have changed.
    public mutating func updateStrangers() {
        people.setStrangers(Set(people.authors.filter { isStranger($0) }))
        groups.setStrangers(Set(groups.authors.filter { isStranger($0) }))
    }

    /// Adds a message to its author's share. Returns the index of the share.
    mutating func count(_ bytes: Int, of author: Address, isOfGroup: Bool) -> UInt16 {
        if isOfGroup {
            if let place = groups.add(bytes, of: author) { return place }
            let isStranger = isStranger(author)
            return groups.begin(with: bytes, of: author, isStranger: isStranger)
        }
        if let place = people.add(bytes, of: author) { return place }
        // Determined once, and again when the user's lists change, but not for every message.
        let isStranger = isStranger(author)
        return people.begin(with: bytes, of: author, isStranger: isStranger)
    }

    /// Removes messages from their authors' shares that some device has stored now.
    mutating func releaseStoredShares(at place: Int) {
        let (before, upTo) = (streams.values[place].shareReleasedUpTo, streams.values[place].deliveredUpTo)
        guard upTo > before else { return }
        let first = streams.values[place].position(of: before.next)
        for index in first..<streams.values[place].position(of: upTo.next) {
            release(streams.values[place].pending[index], of: place)
        }
        streams.values[place].shareReleasedUpTo = upTo
    }

    /// Adjusts the author's share after a message has become shorter.
    mutating func shorten(_ number: StreamNumber, by bytes: Int, at place: Int) {
        guard number > streams.values[place].shareReleasedUpTo, let message = streams.values[place].entry(number) else {
            return
        }
        if streams.values[place].isOfGroup {
            groups.shorten(by: bytes, at: message.share)
        } else {
            people.shorten(by: bytes, at: message.share)
        }
    }

    /// Removes a message from its author's share.
    mutating func release(_ message: PendingMessage, of place: Int) {
        if streams.values[place].isOfGroup {
            groups.remove(Int(message.bodyBytes), at: message.share)
        } else {
            people.remove(Int(message.bodyBytes), at: message.share)
        }
    }
}
