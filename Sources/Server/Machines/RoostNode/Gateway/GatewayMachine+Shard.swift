import RoostCore
import RoostMessages
import RoostSession

/// What the other parts of a shard ask of the gateway's parts.
extension GatewayMachine {
    mutating func newToken() -> GatewayToken { view.newToken() }

    /// A copy of the view, for rare events.
    var currentView: GatewayView { view }

    /// Lends the registers and the view to another part of the shard, without a copy.
    @inline(__always)
    mutating func lend(to body: (inout RegisterOperations, inout GatewayView) -> Void) { body(&registers, &view) }

    /// The slots of the open operations.
    var awaitedSlots: [Slot] { calls.awaitedSlots + registers.awaitedSlots }

    mutating func takeFoundHomes() -> [FoundHome] { registers.takeFoundHomes() }

    // MARK: Receipts

    /// Forwards a receipt that an owner reports in place of the reader's gateway.
    mutating func forward(_ notice: ReceiptNotice, into actions: inout [ShardAction]) {
        receipts.notify(
            notice.sender, key: notice.key, reader: notice.reader, deliveredUpTo: notice.deliveredUpTo,
            readUpTo: notice.readUpTo, expired: notice.expired, &view, into: &actions)
    }

    mutating func report(_ loss: LossReport, into actions: inout [ShardAction]) {
        receipts.report(loss, &view, into: &actions)
    }

    // MARK: Identities

    mutating func tellIdentity(of user: Address, now: Instant, into actions: inout [ShardAction]) {
        identityNotices.tell(of: user, answer: nil, &view, now: now, into: &actions)
    }

    mutating func identityBegun(of user: Address) { identities.note(user) }

    mutating func identityHeard(
        _ token: GatewayToken, by node: NodeID, shard: Int, of count: Int, now: Instant,
        into actions: inout [ShardAction]
    ) {
        identityNotices.heard(token, by: node, shard: shard, of: count, view, now: now, into: &actions)
    }

    // MARK: Presence

    var awaitsVisibility: Bool { watchers.awaitsReply }

    mutating func showPresence(
        _ report: PresenceMessage.Report, source: NodeID, now: Instant, into actions: inout [ShardAction]
    ) {
        watchers.handed(report, source: source, sessions: sessions, now: now, into: &actions)
    }

    mutating func visibilityKnown(
        of user: Address, rule: UInt64, _ permissions: [PresenceMessage.Visibility], now: Instant,
        into actions: inout [ShardAction]
    ) {
        watchers.visibility(user, rule: rule, permissions, sessions: sessions, now: now, into: &actions)
    }

    mutating func askVisibilityAgain(now: Instant, into actions: inout [ShardAction]) {
        watchers.tick(sessions: sessions, now: now, into: &actions)
    }
}
