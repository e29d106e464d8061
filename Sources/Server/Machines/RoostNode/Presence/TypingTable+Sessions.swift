import RoostCore
import RoostMessages
import RoostServerCore

/// Forwards an owner's typing notices to the recipient's sessions.
extension TypingTable {
    /// Takes the group typing notices that must now be forwarded to members.
    mutating func takeForMembers(_ accounts: AccountTable, now: Instant) -> [TypingNotice] {
        var notices: [TypingNotice] = []
        for group in pending.filter({ $0.isGroup }).sorted() {
            for typing in due(for: group, now: now) {
                for member in accounts.readersOfTypings(in: group, by: typing.notice.from) {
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
    mutating func sendDue(to user: Address, _ accounts: AccountTable, now: Instant, into actions: inout [ShardAction]) {
        guard let index = accounts.index(of: user), !accounts[index].subscriptions.isEmpty else { return }
        for typing in due(for: user, now: now) {
            for subscription in accounts[index].subscriptions {
                send(typing, to: subscription, of: accounts[index].slot, now: now, into: &actions)
            }
        }
    }

    /// Shows a new session who is typing at the moment.
    mutating func show(
        to subscription: Subscription, of entry: AccountEntry, now: Instant, into actions: inout [ShardAction]
    ) {
        for typing in current(for: entry.address, now: now) {
            send(typing, to: subscription, of: entry.slot, now: now, into: &actions)
        }
        // It was the only session, so the notices count as sent to all.
        if entry.subscriptions.count == 1 { markSent(entry.address, now: now) }
    }

    private func send(
        _ typing: Typing, to subscription: Subscription, of slot: Slot, now: Instant,
        into actions: inout [ShardAction]
    ) {
        var notice = typing.notice
        notice.age = typing.age(now: now)
        notice.stamp = now
        actions.append(.send(subscription.gateway, .presence(.typingFor(subscription.session, slot: slot, notice))))
    }
}

extension AccountTable {
    /// The members who see that another member is typing: everybody else, unless the group is too large.
    func readersOfTypings(in group: Address, by author: Address) -> [Address] {
        guard let list = list(of: group), list.contains(author), list.count <= Limits.typingMembersMax else {
            return []
        }
        return list.presentMembers.map(\.address).filter { $0 != author }
    }
}
