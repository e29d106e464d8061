import RoostCore
import RoostMailbox
import RoostServerCore

/// Events and reports about what waits for devices without a session.
extension ReplicaMachine {
    var watchesWaiting: Bool { waiting.isOn }

    mutating func watchWaiting(everybody: Bool) { waiting.turnOn(everybody: everybody) }

    mutating func takeWaitingEvents() -> [(user: Address, event: WaitingEvent)]? { waiting.takeEvents() }

    mutating func setNotifier(of slot: Slot, _ isNotifier: Bool) { waiting.setNotifier(of: slot, isNotifier) }

    mutating func noteInherited(now: Instant) { work += waiting.noteInherited(&accounts, now: now) }

    mutating func reportWaiting(of user: Address, checked: [Mailbox.DueMessage], into actions: inout [ShardAction]) {
        let unchecked: [Mailbox.DueMessage] = waiting.report(of: user, checked: checked, &accounts, presence)
        guard !unchecked.isEmpty else { return }
        let purpose = ReadPurpose.headers(user: user, unchecked, checked: checked)
        readBodies(of: unchecked.map(\.message), in: user, for: purpose, into: &actions)
    }

    /// Continues a report. An unreadable message counts as unread, because another owner will deliver it.
    mutating func readForReport(
        of user: Address, _ items: [Mailbox.DueMessage], bodies: [[UInt8]?], checked: [Mailbox.DueMessage],
        into actions: inout [ShardAction]
    ) {
        var checked = checked
        for (item, body) in zip(items, bodies) {
            guard let index = accounts.index(of: user) else { break }
            let header = body.map { MessageContent(bytes: $0).header } ?? .plain
            accounts[index].noteUnread(header, item.key, number: item.message.number, from: item.sender)
            if accounts[index].mailbox.streams[item.key]?.uncounted.contains(item.message.number) == false {
                checked.append(item)
            }
        }
        reportWaiting(of: user, checked: checked, into: &actions)
    }
}
