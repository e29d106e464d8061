import RoostConsensus
import RoostCore
import RoostMailbox
import RoostRegisters
import RoostServerCore

/// Events and reports about what waits for devices without a session.
package struct WaitingWatch: Sendable {
    private static let inheritedAtOnce = 1024

    private(set) var isOn = false
    private var coversEverybody = false
    /// The slots whose users this node notifies.
    private var slots: Set<Slot> = []
    /// The new ones among them whose users are not noted yet.
    private var inherited: [Slot] = []
    private(set) var nextDeadline = Instant.distantFuture
    private var events: [(user: Address, event: WaitingEvent)] = []

    package init() {}

    package mutating func turnOn(everybody: Bool) { (isOn, coversEverybody) = (true, everybody) }

    package mutating func takeEvents() -> [(user: Address, event: WaitingEvent)]? {
        events.isEmpty ? nil : exchange(&events, with: [])
    }

    /// Sets whether this node notifies the users of a slot. Without a majority it would not learn of sessions and acks.
    package mutating func setNotifier(of slot: Slot, _ isNotifier: Bool) {
        if !isNotifier {
            slots.remove(slot)
        } else if slots.insert(slot).inserted {
            inherited.append(slot)
        }
    }

    /// Notes the next portion of the users whom this node has begun to notify. Idle users have had their push.
    /// Returns their number.
    package mutating func noteInherited(_ accounts: inout AccountTable, now: Instant) -> Int {
        var count = 0
        while count < WaitingWatch.inheritedAtOnce, let slot = inherited.popLast() {
            for user in accounts.users(of: slot) { note(.inherited, of: user, &accounts) }
            count += accounts.users(of: slot).count
        }
        nextDeadline = inherited.isEmpty ? .distantFuture : now + Sweep.pause
        return count
    }

    func isWatched(_ user: Address, _ accounts: AccountTable) -> Bool {
        isOn && user.kind == .user && (coversEverybody || !pushSubscriptions(of: user, accounts).isEmpty)
    }

    /// Lets the next message for a user who was idle cause an event.
    func watchArrivals(of user: Address, _ accounts: inout AccountTable) {
        guard let index = accounts.index(of: user), slots.contains(accounts[index].slot) else { return }
        accounts[index].announcesArrival = self.isWatched(user, accounts)
    }

    /// Notes a durable message. For almost all messages this tests one flag.
    @inline(__always)
    package mutating func noteArrival(at index: Int, _ accounts: inout AccountTable) {
        if accounts[index].announcesArrival { note(.arrived, of: accounts[index].address, &accounts) }
    }

    /// Notes a new value of a register, which may belong to a user.
    mutating func note(_ event: WaitingEvent, ofRegister key: Address, _ accounts: inout AccountTable) {
        if isOn { note(event, of: key.whole, &accounts) }
    }

    mutating func note(_ event: WaitingEvent, of user: Address, _ accounts: inout AccountTable) {
        guard isOn, user.kind == .user, let index = accounts.index(of: user) else { return }
        let isWatched = self.isWatched(user, accounts)
        let isNotifier = slots.contains(accounts[index].slot)
        accounts[index].announcesArrival = isWatched && isNotifier && event != .arrived
        // A session ends the silence after a push, also on an owner that has pushed before and may take over again.
        let isForAllOwners = if case .connected = event { true } else { false }
        if isWatched, isNotifier || isForAllOwners { events.append((user, event)) }
    }

    private func pushSubscriptions(of user: Address, _ accounts: AccountTable) -> [UInt8] {
        accounts.register(user.part(.push))?.state.value ?? []
    }

    /// Reports what waits, once the header of each device's newest message is checked. After a restart or a copy, only
    /// the log knows whether a message counts as unread.
    /// - Returns: the messages whose headers must be read first.
    mutating func report(
        of user: Address, checked: [Mailbox.DueMessage], _ accounts: inout AccountTable, _ presence: PresenceRegistry
    ) -> [Mailbox.DueMessage] {
        var report = WaitingReport()
        guard let index = accounts.index(of: user), slots.contains(accounts[index].slot),
            let account = accounts[index].storedAccount, account.state != .disabled
        else {
            events.append((user, .report(report)))
            return []
        }
        var unchecked: [Mailbox.DueMessage] = []
        for known in account.devices {
            var device = WaitingReport.Device(id: known.id, tokenMark: account.tokenMark(of: known.id) ?? 0)
            device.warnedAt = known.warnedAt
            device.isConnected = accounts[index].subscriptions.contains { $0.device == known.id && presence.counts($0) }
            let unread = device.isConnected ? [] : accounts[index].mailbox.unreadMessages(for: known.id)
            // A checked message comes first. Otherwise a steady flow of new ones would delay the report for ever.
            let confirmed = checked.filter { item in
                unread.contains { $0.key == item.key && $0.message.number >= item.message.number }
            }
            if let newest = confirmed.max(by: Mailbox.DueMessage.isOlder) {
                device.newest = MessageReference(
                    key: newest.key, number: newest.message.number, sentAt: newest.message.sentAt)
                let ends = unread.map(\.message.expiry)
                device.expiry = ends.contains(.never) ? .never : ends.max() ?? .never
            } else if let newest = unread.max(by: Mailbox.DueMessage.isOlder) {
                unchecked.append(newest)
            }
            report.devices.append(device)
        }
        if checked.isEmpty { accounts[index].announcesArrival = true }
        guard unchecked.isEmpty else { return unchecked }
        report.subscriptions = pushSubscriptions(of: user, accounts)
        report.readMark = accounts[index].mailbox.readMark
        events.append((user, .report(report)))
        return []
    }
}

extension Mailbox.DueMessage {
    fileprivate static func isOlder(_ one: Self, _ other: Self) -> Bool {
        (one.message.sentAt, one.key) < (other.message.sentAt, other.key)
    }
}
