import RoostCore
import RoostMessages
import RoostServerCore

/// Typing notices on the owner's side: keeps them for five seconds, and forwards them to the recipient's sessions.
extension ReplicaMachine {
    /// Handles a typing notice for a user or group of this replica. `age` is the notice's age.
    mutating func apply(_ notice: TypingNotice, age: TimeSpan, now: Instant, into actions: inout [ShardAction]) {
        let isLetThrough =
            switch notice.to.kind {
            case .user: presenceRule(of: notice.to).letsThrough(notice.from)
            case .group: !readersOfTypings(in: notice.to, by: notice.from).isEmpty
            case .claim, .part: false
            }
        guard isLetThrough, presence.typings.store(notice, age: age, now: now) else { return }
        sendTypingNotices(to: notice.to, now: now, into: &actions)
    }

    /// The members who see that another member is typing: everybody else, unless the group is too large.
    private func readersOfTypings(in group: Address, by author: Address) -> [Address] {
        guard let list = list(of: group), list.contains(author), list.count <= Limits.typingMembersMax else {
            return []
        }
        return list.presentMembers.map(\.address).filter { $0 != author }
    }

    /// Takes the group typing notices that must now be forwarded to members.
    mutating func groupTypings(now: Instant) -> [TypingNotice] {
        var notices: [TypingNotice] = []
        for group in presence.typings.pending.filter({ $0.isGroup }).sorted() {
            for typing in presence.typings.due(for: group, now: now) {
                for member in readersOfTypings(in: group, by: typing.notice.from) {
                    notices.append(
                        TypingNotice(
                            from: typing.notice.from, to: member, group: group, isRecording: typing.notice.isRecording,
                            age: typing.age(now: now), stamp: now))
                }
            }
        }
        return notices
    }

    /// Sends a user's sessions the typing notices that are due.
    mutating func sendTypingNotices(to user: Address, now: Instant, into actions: inout [ShardAction]) {
        guard let index = entries.index(forKey: user), !entries.values[index].subscriptions.isEmpty else { return }
        for typing in presence.typings.due(for: user, now: now) {
            for subscription in entries.values[index].subscriptions {
                send(typing, to: subscription, of: entries.values[index].slot, now: now, into: &actions)
            }
        }
    }

    /// Shows a new session who is typing at the moment.
    mutating func showTypings(
        to user: Address, session: GatewayToken, on gateway: NodeID, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let entry = entries[user],
            let subscription = entry.subscriptions.first(where: { $0.gateway == gateway && $0.session == session })
        else { return }
        for typing in presence.typings.current(for: user, now: now) {
            send(typing, to: subscription, of: entry.slot, now: now, into: &actions)
        }
        // It was the only session, so the notices count as sent to all.
        if entry.subscriptions.count == 1 { presence.typings.markSent(user, now: now) }
    }

    private func send(
        _ typing: TypingTable.Typing, to subscription: Subscription, of slot: Slot, now: Instant,
        into actions: inout [ShardAction]
    ) {
        var notice = typing.notice
        notice.age = typing.age(now: now)
        notice.stamp = now
        actions.append(
            .send(subscription.gateway, .presence(.typingFor(subscription.session, slot: slot, notice))))
    }
}
