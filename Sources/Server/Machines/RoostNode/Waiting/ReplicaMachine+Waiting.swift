import RoostConsensus
import RoostCore
import RoostMailbox
import RoostRegisters
import RoostServerCore

/// Events and reports about what waits for devices without a session.
extension ReplicaMachine {
    var watchesWaiting: Bool { waiting.isOn }

    mutating func watchWaiting(everybody: Bool) { (waiting.isOn, waiting.coversEverybody) = (true, everybody) }

    mutating func takeWaitingEvents() -> [(user: Address, event: WaitingEvent)]? {
        waiting.events.isEmpty ? nil : exchange(&waiting.events, with: [])
    }

    /// Sets whether this node notifies the users of a slot. Without a majority it would not learn of sessions and acks.
    mutating func setNotifier(of slot: Slot, _ isNotifier: Bool) {
        if !isNotifier {
            waiting.slots.remove(slot)
        } else if waiting.slots.insert(slot).inserted {
            waiting.inherited.append(slot)
        }
    }

    /// Notes the next portion of the users whom this node has begun to notify. Idle users have had their push.
    mutating func noteInherited(now: Instant) {
        var count = 0
        while count < WaitingWatch.inheritedAtOnce, let slot = waiting.inherited.popLast() {
            for user in users(of: slot) { note(.inherited, of: user) }
            count += users(of: slot).count
        }
        work += count
        waiting.nextDeadline = waiting.inherited.isEmpty ? .distantFuture : now + Sweep.pause
    }

    func isWatched(_ user: Address) -> Bool {
        waiting.isOn && user.kind == .user && (waiting.coversEverybody || !pushSubscriptions(of: user).isEmpty)
    }

    /// Lets the next message for a user who was idle cause an event.
    mutating func watchArrivals(of user: Address) {
        guard let index = entries.index(forKey: user), waiting.slots.contains(entries.values[index].slot) else {
            return
        }
        entries.values[index].announcesArrival = isWatched(user)
    }

    /// Whose mailboxes have events.
    struct WaitingWatch: Sendable {
        fileprivate static let inheritedAtOnce = 1024

        var isOn = false
        var coversEverybody = false
        /// The slots whose users this node notifies.
        var slots: Set<Slot> = []
        /// The new ones among them whose users are not noted yet.
        var inherited: [Slot] = []
        var nextDeadline = Instant.distantFuture
        var events: [(user: Address, event: WaitingEvent)] = []
    }

    /// Notes a durable message. For almost all messages this tests one flag.
    @inline(__always)
    mutating func noteArrival(at index: Int) {
        if entries.values[index].announcesArrival { note(.arrived, of: entries.keys[index]) }
    }

    /// Notes a new value of a register, which may belong to a user.
    mutating func note(_ event: WaitingEvent, ofRegister key: Address) {
        if waiting.isOn { note(event, of: key.whole) }
    }

    mutating func note(_ event: WaitingEvent, of user: Address) {
        guard waiting.isOn, user.kind == .user, let index = entries.index(forKey: user) else { return }
        let isWatched = isWatched(user)
        let isNotifier = waiting.slots.contains(entries.values[index].slot)
        entries.values[index].announcesArrival = isWatched && isNotifier && event != .arrived
        // A session ends the silence after a push, also on an owner that has pushed before and may take over again.
        let isForAllOwners = if case .connected = event { true } else { false }
        if isWatched, isNotifier || isForAllOwners { waiting.events.append((user, event)) }
    }

    private func pushSubscriptions(of user: Address) -> [UInt8] {
        registers[user.part(.push)]?.state.value ?? []
    }

    /// Reports what waits, once the header of each device's newest message is checked. After a restart or a copy, only
    /// the log knows whether a message counts as unread.
    mutating func reportWaiting(of user: Address, checked: [PushItem], into actions: inout [ShardAction]) {
        var report = WaitingReport()
        guard let index = entries.index(forKey: user), waiting.slots.contains(entries.values[index].slot),
            let account = storedAccount(of: user), account.state != .disabled
        else { return waiting.events.append((user, .report(report))) }
        var unchecked: [PushItem] = []
        for known in account.devices {
            var device = WaitingReport.Device(id: known.id, tokenMark: account.tokenMark(of: known.id) ?? 0)
            device.warnedAt = known.warnedAt
            device.isConnected = entries.values[index].subscriptions.contains {
                $0.device == known.id && !presence.gone.contains($0.gateway)
            }
            let unread = device.isConnected ? [] : entries.values[index].mailbox.unreadMessages(for: known.id)
            // A checked message comes first. Otherwise a steady flow of new ones would delay the report for ever.
            let confirmed = checked.compactMap { item in
                unread.contains { $0.key == item.key && $0.message.number >= item.message.number } ? item : nil
            }
            let items = unread.map { PushItem(key: $0.key, sender: $0.sender, message: $0.message) }
            if let newest = confirmed.max(by: PushItem.isOlder) {
                device.newest = MessageReference(
                    key: newest.key, number: newest.message.number,
                    sentAt: newest.message.sentAt)
                let ends = items.map(\.message.expiry)
                device.expiry = ends.contains(.never) ? .never : ends.max() ?? .never
            } else if let newest = items.max(by: PushItem.isOlder) {
                unchecked.append(newest)
            }
            report.devices.append(device)
        }
        if checked.isEmpty { entries.values[index].announcesArrival = true }
        guard unchecked.isEmpty else {
            return read(
                places(of: unchecked.map(\.message), for: user), for: .headers(user: user, unchecked, checked: checked),
                into: &actions)
        }
        report.subscriptions = pushSubscriptions(of: user)
        report.readMark = entries.values[index].mailbox.readMark
        waiting.events.append((user, .report(report)))
    }

    /// Continues a report. An unreadable message counts as unread, because another owner will deliver it.
    mutating func readForReport(
        of user: Address, _ items: [PushItem], bodies: [[UInt8]?], checked: [PushItem],
        into actions: inout [ShardAction]
    ) {
        var checked = checked
        for (item, body) in zip(items, bodies) {
            guard let index = entries.index(forKey: user) else { break }
            let header = body.map { MessageContent(bytes: $0).header } ?? .plain
            noteUnread(header, item.key, number: item.message.number, from: item.sender, to: user, at: index)
            if entries.values[index].mailbox.streams[item.key]?.uncounted.contains(item.message.number) == false {
                checked.append(item)
            }
        }
        reportWaiting(of: user, checked: checked, into: &actions)
    }
}

extension ReplicaMachine.PushItem {
    fileprivate static func isOlder(_ one: Self, _ other: Self) -> Bool {
        (one.message.sentAt, one.key) < (other.message.sentAt, other.key)
    }
}
