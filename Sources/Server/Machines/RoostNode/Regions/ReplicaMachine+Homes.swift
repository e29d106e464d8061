import OrderedCollections
import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore

/// With regions, an owner serves only what is at home with it: it has the address's register, and no fence.
extension ReplicaMachine {
    /// What an owner does with a request.
    enum HomeRuling: Sendable {
        case serve
        /// Answer `elsewhere`.
        case refuse
        /// Say nothing: this copy of the slot is not complete yet.
        case ignore
    }

    func ruling(on whole: Address, in slot: Slot, as node: NodeID) -> HomeRuling {
        if accounts.isFenced(whole) { return .refuse }
        if accounts.register(whole)?.state.value.isEmpty == false { return .serve }
        return isQuarantined(slot) || ring?.owners(of: slot).isCurrent(node) != true ? .ignore : .refuse
    }

    /// Returns whether a request is carried out here. Otherwise its gateway is told.
    func serves(_ request: ReplicaRequest, from peer: NodeID, as node: NodeID, into actions: inout [ShardAction])
        -> Bool
    {
        guard let subject = request.kind.subject, !subject.isRegional else { return true }
        let whole: Address = subject.whole
        switch request.kind {
        case .exportAccount, .unsubscribe: return true
        // The copy would lack what a sequencer finishes behind the fence.
        case .collect, .finish: return !accounts.isFenced(whole)
        // Copies are read behind the fence.
        case .fetch(let fetch) where fetch.device == nil: return true
        // The user has left for a region that no longer exists.
        case .ask where request.isPinned && accounts.hasLeft(whole): return true
        default: if request.isPinned, !accounts.isFenced(whole) { return true }
        }
        return serves(whole, in: request.slot, token: request.kind.token, of: peer, as: node, into: &actions)
    }

    func serves(
        _ whole: Address, in slot: Slot, token: GatewayToken?, of peer: NodeID, as node: NodeID,
        into actions: inout [ShardAction]
    ) -> Bool {
        let ruling: HomeRuling = ruling(on: whole, in: slot, as: node)
        if ruling == .refuse, let token { actions.reply(.elsewhere(whole), token: token, to: peer) }
        return ruling == .serve
    }

    /// Removes the members who are not at home here. Returns their slots, which must not be confirmed.
    func removeStrangers(
        from fanOut: inout FanOut, of peer: NodeID, as node: NodeID, into actions: inout [ShardAction]
    ) -> Set<Slot> {
        var slots: Set<Slot> = []
        for recipient in exchange(&fanOut.recipients, with: []) {
            if serves(recipient.member, in: recipient.slot, token: fanOut.token, of: peer, as: node, into: &actions) {
                fanOut.recipients.append(recipient)
            } else {
                slots.insert(recipient.slot)
            }
        }
        return slots
    }

    // MARK: Moves

    func isFenced(_ whole: Address) -> Bool { accounts.isFenced(whole) }

    mutating func takeUnfinishedMoves() -> [(user: Address, stage: HomeMark.Stage)] { homes.takeUnfinished() }

    mutating func takeSettledMoves() -> [Address] { homes.takeSettled() }

    /// Applies the mark of a user or a group. The claim of a name looks like a group's `here`.
    mutating func takeHome(_ value: [UInt8], of user: Address, into actions: inout [ShardAction]) {
        guard case let mark = HomeMark(stored: value), case let before = accounts.setHomeMark(mark, of: user),
            before != mark, let mark
        else { return }
        homes.note(mark, of: user, isFirst: before == nil)
        guard mark.stage != .here else {
            if before != nil, !user.isGroup { waiting.note(.accountChanged, of: user, &accounts) }
            if hasPendingWork(user) { unsequencedGroups.append(user) }
            return
        }
        // Sessions may have nothing to ask, and would never be refused.
        accounts[user]?.tellAll(.elsewhere(user), into: &actions)
        presence.dismissWatchers(of: user, into: &actions)
        guard mark.stage == .gone else { return }
        // The log may still have the data, so each replay wipes it again.
        activity.forget(user)
        for index in accounts.indices(of: user) where !accounts[index].address.isRegional {
            accounts[index].wipe(sessions: &sessions, freed: &freed)
        }
    }
}
