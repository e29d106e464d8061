import RoostCore
import RoostMessages
import RoostRegisters
import RoostRing
import RoostSession

/// What the other parts of a shard ask of the gateway's parts.
extension GatewayMachine {
    mutating func newToken() -> GatewayToken { view.newToken() }

    /// Whether the link to a node is up, or is still being dialled.
    func mayReach(_ peer: NodeID) -> Bool { !view.unreachable.contains(peer) }
    func routes(in ring: RingTable) -> Routes { view.routes(in: ring) }
    func slot(of address: Address, in ring: RingTable) -> Slot { view.slot(of: address, in: ring) }
    mutating func rank(for group: Address) -> Int? { view.rank(for: group) }

    /// The slot of a group's member; `nil` while the member's region is cut off.
    func reachableSlot(of member: Address, in ring: RingTable) -> Slot? {
        let slot: Slot = view.slot(of: member, in: ring)
        return registers.isStuck(member) || view.isCutOff(slot, in: ring) ? nil : slot
    }

    /// Searches again for a member whose known home is cut off.
    mutating func doubt(
        _ member: Address, for token: GatewayToken, in ring: RingTable, now: Instant, into actions: inout [ShardAction]
    ) {
        registers.doubt(member, at: view.slot(of: member, in: ring), for: token, &view, now: now, into: &actions)
    }

    /// The slots of the open operations.
    var awaitedSlots: [Slot] { calls.awaitedSlots + registers.awaitedSlots }
    var hasSequencerAnswers: Bool { registers.hasSequencerAnswers }

    mutating func takeSequencerAnswers() -> [(GatewayToken, RegisterAnswer)] { registers.takeSequencerAnswers() }
    mutating func takeMoveAnswers() -> [(Address, RegisterAnswer)] { registers.takeMoveAnswers() }
    mutating func takeFoundHomes() -> [FoundHome] { registers.takeFoundHomes() }
    /// Removes and returns the accounts that a deletion check wanted decided again, successfully or not.
    mutating func takeDecidedAccounts() -> [Address] { registers.takeDecidedAccounts() }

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

    func send(_ notice: TypingNotice, into actions: inout [ShardAction]) { view.send(notice, into: &actions) }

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
