import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRegisters
import RoostServerCore

/// All that a replica has at one address: a mailbox, a register, and the sessions of its user.
///
/// Methods on the path of a message are `mutating` even if they change nothing. Otherwise each call copies the entry.
package struct AccountEntry: Sendable {
    /// Maximum number of bodies that one read of the log fetches for a session.
    private static let readAheadMessages = 32

    let address: Address
    let slot: Slot
    /// Whether this entry holds losses of a user that their senders must not learn of yet.
    let isOfWithheld: Bool
    /// A digest of the password's salt and the devices; 0 until this replica knows the account.
    private var logins: UInt32 = 0
    var mailbox = Mailbox()
    private(set) var register: StoredRegister?
    var lastSeen = LastSeen()
    /// The last release of the name, as far as this replica knows.
    private var release: ReleaseMark = ReleaseMark(time: 0)
    private(set) var subscriptions: [Subscription] = []
    /// The state of the account, as far as this replica knows.
    private(set) var accountState = Account.State.active
    /// Whether the person shares read receipts, as far as this replica knows.
    private(set) var sharesReads = true
    /// The audience that may see the user's presence; `nil`, which means nobody, until this replica knows the account.
    private(set) var presence: Audience?
    /// Whether it has a user's account that is not deleted.
    private(set) var isAccount = false
    /// Whether the mailbox is queued for a deletion check with the other owners.
    var isUnchecked = false
    /// Whether the next durable message causes a `WaitingEvent`.
    var announcesArrival = false
    /// Whether the user has losses that their senders must not learn of yet.
    var hasWithheld = false
    /// Whether the log has got a record of it since it was last loaded or packed.
    var hasRecords = false

    package init(_ address: Address, in slot: Slot) {
        (self.address, self.slot, isOfWithheld) = (address, slot, address.withholdingUser != nil)
        if address.isGroup { presence = .everyone }
    }

    /// Whether everybody may see the presence. Then a message's sender learns at once when a device has stored it.
    var isOpen: Bool { presence == .everyone && mailbox.consent.isOpen }

    /// The same, without a copy of the entry for every ack.
    mutating func isOpenInPlace() -> Bool { isOpen }

    /// The account as this owner has it, whether decided or not.
    var storedAccount: Account? { register.flatMap { Account(stored: $0.state.value) } }

    mutating func setRegister(_ state: RegisterState) {
        if register == nil { register = StoredRegister() }
        register?.state = state
    }

    /// Notes a register's record on disk. It is dead if the entry was wiped meanwhile.
    mutating func setLogged(_ state: RegisterState, in segment: UInt32, bytes: UInt32, freed: inout FreedSpace) {
        guard register != nil else { return freed.add(segment: segment, bytes: bytes) }
        register?.setLogged(state, in: segment, bytes: bytes, freed: &freed)
    }

    // MARK: Account

    /// Applies the account: its devices decide what the mailbox waits for, and its state whether there is one.
    package mutating func take(
        _ account: Account, sessions: inout SessionTable, freed: inout FreedSpace, into actions: inout [ShardAction]
    ) {
        let devices: [DeviceID] = account.devices.map(\.id)
        (accountState, isAccount) = (account.state, !account.state.isDeleted)
        (sharesReads, presence) = (account.profile.privacy.readReceipts, account.profile.privacy.presence)
        switch account.state {
        case .active, .disabled:
            mailbox.setDevices(devices, freed: &freed)
        case .closing:
            // This value may still be superseded; only the next value confirms it.
            break
        case .deleted:
            deleteMailbox(freed: &freed)
            deleteLastSeen(freed: &freed)
        }
        subscriptions.removeAll { subscription in
            let isRemoved: Bool = !devices.contains(subscription.device)
            guard let kind = isRemoved ? .deviceRemoved : account.state.farewell else { return false }
            actions.reply(kind, to: subscription)
            sessions.remove(subscription.name)
            return true
        }
        for subscription in subscriptions { subscription.reportChangedToken(in: account, into: &actions) }
        // Clients answer the hint with a read, which may write the same value again. That must not cause another.
        var digest: UInt32 = account.password.salt.reduce(1) { $0 &* 31 &+ UInt32($1) }
        for device in devices { digest = digest &* 31 &+ UInt32(truncatingIfNeeded: device.rawValue) }
        let before: UInt32 = exchange(&logins, with: digest)
        if before != digest, before != 0 || devices.count > 1 {
            tellAll(.devicesChanged(count: devices.count), into: &actions)
        }
    }

    mutating func deleteMailbox(freed: inout FreedSpace) {
        mailbox.release(into: &freed)
        mailbox = Mailbox()
    }

    private mutating func deleteLastSeen(freed: inout FreedSpace) {
        freed.add(segment: lastSeen.segment, bytes: PendingMessage.headBytesEstimate)
        lastSeen = LastSeen()
    }

    /// Drops what former holders of the name have left. The log and outdated copies still have their mailbox, and the
    /// account no longer says that it was deleted.
    /// - Returns: whether it has dropped messages. They may have been `sent` to the new holder, and wait elsewhere.
    mutating func forgetAll(before mark: ReleaseMark, freed: inout FreedSpace) -> Bool {
        let held: Int = mailbox.heldMessages
        release = mark
        mailbox.forgetAll(before: mark.time, freed: &freed)
        if lastSeen.time < mark.time { deleteLastSeen(freed: &freed) }
        return mailbox.heldMessages < held
    }

    /// The time of a new message in this mailbox. A replay or a copy may meet the release after the message.
    mutating func date(_ sentAt: WallTime) -> WallTime { release.date(sentAt) }

    mutating func wasReleased() -> Bool { release.time > 0 }

    /// A new receipt is dated like a new message. An unknown time stays unknown.
    func date(_ progress: ReceiptProgress) -> ReceiptProgress {
        func date(_ time: WallTime) -> WallTime { time == 0 ? 0 : release.date(time) }
        return ReceiptProgress(
            deliveredUpTo: progress.deliveredUpTo, readUpTo: progress.readUpTo, deliveredAt: date(progress.deliveredAt),
            readAt: date(progress.readAt), expired: progress.expired, erasedUpTo: progress.erasedUpTo,
            known: progress.known)
    }

    /// Somebody who moves in may have messages from before the release of a namesake here.
    func date(arriving messages: [GatewayReply.Fetched.Message]) -> [GatewayReply.Fetched.Message] {
        messages.map { .init(number: $0.number, lostFrom: $0.lostFrom, sentAt: release.date($0.sentAt), body: $0.body) }
    }

    /// Drops all data and sessions. The log records become dead.
    package mutating func wipe(sessions: inout SessionTable, freed: inout FreedSpace) {
        if let register { freed.add(segment: register.segment, bytes: register.bytes) }
        mailbox.release(into: &freed)
        deleteLastSeen(freed: &freed)
        for subscription in subscriptions { sessions.remove(subscription.name) }
        // The queue of deletion checks still names it.
        isUnchecked = exchange(&self, with: AccountEntry(address, in: slot)).isUnchecked
    }

    // MARK: Sessions

    /// Adds a session as the last one, and tells it what waits. Returns false if it is refused.
    package mutating func subscribe(
        _ request: ReplicaRequest.Subscribe, slot: Slot, from gateway: NodeID, sessions: inout SessionTable,
        freed: inout FreedSpace, into actions: inout [ShardAction]
    ) -> Bool {
        var subscription = Subscription(
            gateway: gateway, session: request.session, sessionNumber: request.sessionNumber, device: request.device,
            mode: request.mode, window: Int(request.window), tokenMark: request.tokenMark)
        // The session was accepted before the account's change reached its gateway.
        if let kind = mailbox.isFormer(request.device) ? .deviceRemoved : accountState.farewell {
            actions.reply(kind, to: subscription)
            return false
        }
        if let index = subscriptions.firstIndex(where: { $0.device == request.device }) {
            if case let current = subscriptions[index], current.name != subscription.name {
                guard request.sessionNumber > current.sessionNumber else {
                    actions.reply(.superseded(bySessionNumber: current.sessionNumber), to: subscription)
                    return false
                }
                sessions.remove(current.name)
                actions.reply(.superseded(bySessionNumber: request.sessionNumber), to: current)
            }
            subscriptions.remove(at: index)
        }
        for point in request.resume {
            let watermark: StreamNumber = mailbox.streams[point.key]?.watermark(of: request.device) ?? 0
            guard point.released > watermark else { continue }
            subscription.flows[point.key] = .init(pushed: point.released, acknowledged: watermark)
            subscription.outstanding.add(messages: watermark.distance(to: point.released), bytes: 0)
        }
        mailbox.subscribed(request.device, freed: &freed)
        sortArrivals()
        subscriptions.append(subscription)
        sessions.add(subscription.name, of: address)
        welcome(subscription, slot: slot, wallTime: request.wallTime, into: &actions)
        return true
    }

    private func welcome(_ new: Subscription, slot: Slot, wallTime: WallTime, into actions: inout [ShardAction]) {
        let backlog: [BacklogStream] = mailbox.backlog(of: new.device).map { $1.backlog($0, of: new.device) }
        actions.reply(.subscribed(backlog), to: new)
        // An earlier hint may have been lost, and the gateway does not say whether it hides the user.
        if presence != nil { actions.reply(.settingsChanged(sharesReads: sharesReads, isOpen: isOpen), to: new) }
        // The token may have changed after the gateway checked it.
        if let storedAccount { new.reportChangedToken(in: storedAccount, into: &actions) }
        if mailbox.devices.count > 1 {
            // An earlier notice of other devices may have been lost. An owner that missed the replacement of a device
            // knows more than an account can have.
            actions.reply(.devicesChanged(count: min(mailbox.devices.count, Limits.devicesMax)), to: new)
        }
        guard new.mode == .full else { return }
        for stream in backlog where !stream.key.isCopy {
            guard let seenUpTo = mailbox.streams[stream.key]?.seenUpTo, seenUpTo > stream.watermark else { continue }
            actions.reply(.seen(slot: slot, stream.key, sender: stream.sender, upTo: seenUpTo), to: new)
        }
        for (key, progress) in mailbox.receipts.unknown(to: new.device, butReads: !sharesReads, wallTime: wallTime) {
            actions.reply(.receipt(slot: slot, StreamReceipt(key, progress)), to: new)
        }
    }

    mutating func unsubscribe(_ name: SessionName) { subscriptions.removeAll { $0.name == name } }

    func tellAll(_ kind: GatewayReply.Kind, into actions: inout [ShardAction]) {
        for subscription in subscriptions { actions.reply(kind, to: subscription) }
    }

    /// Tells the sessions to which this replica pushes. So only one replica tells a device.
    mutating func tellPushed(_ kind: GatewayReply.Kind, into actions: inout [ShardAction]) {
        for subscription in subscriptions where subscription.mode == .full { actions.reply(kind, to: subscription) }
    }

    /// Tells the devices of each new invitation in the user's list of groups.
    mutating func announceInvitations(
        in value: [UInt8], after old: [UInt8], slot: Slot, into actions: inout [ShardAction]
    ) {
        let known: [JoinedGroups.Invitation] = JoinedGroups(stored: old)?.invitations ?? []
        for new in JoinedGroups(stored: value)?.invitations ?? [] where !known.contains(new) {
            tellPushed(
                .requested(slot: slot, by: Address(new.author), group: Address(group: new.group)), into: &actions)
        }
    }

    /// Tells a session of streams that are no longer held back. Returns whether it has something to be pushed.
    mutating func offer(_ released: Set<StreamKey>, to index: Int, into actions: inout [ShardAction]) -> Bool {
        let device: DeviceID = subscriptions[index].device
        let backlog: [BacklogStream] = mailbox.backlog(of: device).compactMap { key, stream in
            released.contains(key) ? stream.backlog(key, of: device) : nil
        }
        guard !backlog.isEmpty else { return false }
        sortArrivals()
        subscriptions[index].rewind()
        actions.reply(.subscribed(backlog), to: subscriptions[index])
        return true
    }

    /// Opens the window of a device's session, and returns its index.
    package mutating func openWindow(of device: DeviceID, _ key: StreamKey, upTo: StreamNumber) -> Int? {
        guard let index = subscriptions.indices.first(where: { subscriptions[$0].device == device }) else { return nil }
        subscriptions[index].acknowledge(key, upTo: upTo)
        return index
    }

    /// Handles a device's fetch of a message that this replica lacks: other streams get the window. Returns the index
    /// of its session.
    mutating func noteGap(_ fetch: ReplicaRequest.Fetch) -> Int? {
        guard let index = subscriptions.firstIndex(where: { $0.device == fetch.device }) else { return nil }
        subscriptions[index].noteGap(in: fetch.key, at: fetch.from)
        return index
    }

    // MARK: Pushing

    private mutating func sortArrivals() {
        guard mailbox.sortArrivals() else { return }
        for index in subscriptions.indices { subscriptions[index].rewind() }
    }

    /// Removes a message that the log refused.
    mutating func withdraw(_ key: StreamKey, number: StreamNumber) {
        mailbox.withdraw(key, number: number)
        let last: UInt64 = mailbox.lastArrival
        for index in subscriptions.indices where subscriptions[index].cursor > last {
            subscriptions[index].cursor = last
        }
    }

    mutating func announce(_ message: AnnouncementQueue.Entry, into actions: inout [ShardAction]) {
        guard let stream = mailbox.streams.index(forKey: message.key) else { return }
        let watermark = mailbox.streams.values[stream].watermark(of: message.device)
        guard message.number > watermark, Mailbox.isFor(message.device, message.key) else { return }
        let sender = mailbox.streams.values[stream].sender
        // A new owner of the slot does not know yet who may write. Among the owners that know, one has the message.
        guard presence != nil, !mailbox.consent.holdsBack(sender),
            let subscription = subscriptions.first(where: { $0.device == message.device })
        else { return }
        let kind = GatewayReply.Kind.announce(
            slot: slot, key: message.key, sender: sender, number: message.number, watermark: watermark)
        actions.reply(kind, to: subscription)
    }

    /// Pushes the next messages for a device, in order of arrival, while its window is open. Returns those whose
    /// bodies must be read from the log first.
    package mutating func pump(
        to index: Int, fresh: FreshMessages?, into actions: inout [ShardAction]
    ) -> [Mailbox.DueMessage] {
        guard subscriptions[index].mode == .full else { return [] }
        let device = subscriptions[index].device
        let window = subscriptions[index].window
        var wanted: [Mailbox.DueMessage] = []
        var wantedBytes = 0
        while true {
            // Field by field: a copy of the subscription would retain everything it holds, for every message.
            guard !subscriptions[index].isReading,
                subscriptions[index].outstanding.messages + wanted.count < window,
                subscriptions[index].outstanding.bytes + wantedBytes < Limits.windowBytesMax,
                wanted.count < AccountEntry.readAheadMessages,
                let due = mailbox.next(after: subscriptions[index].cursor, for: device)
            else { break }
            if subscriptions[index].isBehindGap(due) {
                subscriptions[index].cursor = due.arrival
                continue
            }
            let body = wanted.isEmpty ? AccountEntry.body(of: due.message, due.key, in: fresh) : nil
            // The log cannot read this message yet, and nothing may overtake it.
            guard body != nil || due.message.location != nil else { break }
            subscriptions[index].cursor = due.arrival
            if let body {
                push(due, body: body, to: index, into: &actions)
            } else {
                let pushed = subscriptions[index].flows[due.key]?.pushed ?? 0
                if due.message.number > pushed {
                    wanted.append(due)
                    wantedBytes += Int(due.message.bodyBytes)
                }
            }
        }
        if !wanted.isEmpty { subscriptions[index].isReading = true }
        return wanted
    }

    private static func body(of message: PendingMessage, _ key: StreamKey, in fresh: FreshMessages?) -> [UInt8]? {
        guard let fresh, fresh.batch.key == key else { return nil }
        for place in fresh.appended where fresh.batch.messages[place].number == message.number {
            return fresh.batch.messages[place].body
        }
        return nil
    }

    private mutating func push(
        _ due: Mailbox.DueMessage, body: [UInt8], to index: Int, into actions: inout [ShardAction]
    ) {
        guard subscriptions[index].push(due.key, number: due.message.number, bytes: body.count) else { return }
        let push = GatewayReply.Push(
            slot: slot, key: due.key, sender: due.sender, number: due.message.number,
            watermark: due.watermark, lostFrom: due.lostFrom, sentAt: due.message.sentAt, body: body)
        actions.reply(.push(push), token: subscriptions[index].session, to: subscriptions[index].gateway)
    }

    /// Pushes the bodies that ``pump(to:fresh:into:)`` asked for. Returns the session's index, unless it has ended.
    mutating func push(
        _ items: [Mailbox.DueMessage], bodies: [[UInt8]?], to device: DeviceID, _ sessionNumber: SessionNumber,
        into actions: inout [ShardAction]
    ) -> Int? {
        let index: Int? = subscriptions.firstIndex { $0.device == device && $0.sessionNumber == sessionNumber }
        guard let index, exchange(&subscriptions[index].isReading, with: false) else { return nil }
        for (item, body) in zip(items, bodies) {
            guard let due = mailbox.due(item.message, item.key, for: device), !subscriptions[index].isBehindGap(due)
            else { continue }
            if let body {
                push(due, body: body, to: index, into: &actions)
            } else {
                // Unreadable here: the gateway notices the gap and reads the message from another replica.
                let kind = GatewayReply.Kind.announce(
                    slot: slot, key: item.key, sender: item.sender, number: item.message.number,
                    watermark: due.watermark)
                actions.reply(kind, to: subscriptions[index])
            }
        }
        return index
    }
}

/// A batch whose bodies are still in memory, and the indices of its new messages.
package typealias FreshMessages = (batch: ReplicaRequest.Replicate, appended: [Int])

extension InboundStream {
    /// The stream's entry in a device's backlog.
    func backlog(_ key: StreamKey, of device: DeviceID) -> BacklogStream {
        let watermark = watermark(of: device)
        // The backlog must not wait for messages that are held back, or for the last ones if the device missed them.
        let last: StreamNumber = isHeldBack || hasMissed(device) && pending.isEmpty ? watermark : lastReadable
        let top: StreamNumber = lostEnd(key, for: device)?.upTo ?? last
        return BacklogStream(key: key, sender: sender, watermark: watermark, top: top)
    }
}

/// What an account's state means for its mailbox.
extension Account.State {
    /// Whether nothing is stored for the account any more.
    var isGone: Bool { self == .closing || self == .deleted }

    /// Whether late data from elsewhere must be ignored.
    var isDeleted: Bool { self == .deleted }

    /// The notice for sessions that the state ends; `nil` if they continue.
    var farewell: GatewayReply.Kind? {
        switch self {
        case .active: nil
        case .disabled: .accountDisabled
        case .closing, .deleted: .deviceRemoved
        }
    }
}
