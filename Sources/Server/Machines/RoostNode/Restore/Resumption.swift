import RoostConsensus
import RoostCore
import RoostRegisters
import RoostRing
import RoostServerCore

/// Prepares an account from the past for devices that are ahead of it. The page on restoring has the reasons.
public enum Resumption {
    /// Changes the items of one user or group, which are in copying order. Equal arguments give an equal result.
    public static func adjust(_ items: inout [CopyItem], of whole: Address, restoration: Restoration) {
        for index in items.indices {
            switch items[index] {
            case .stream(let user, var stream):
                stream.closeHoles(isOfGroupMailbox: user.isGroup)
                items[index] = .stream(user, stream)
            case .register(let key, var state) where whole.kind == .user:
                if key == whole { renewVisits(in: &state.value, at: restoration.restoredAt) }
                if key == whole.part(JoinedGroups.part) { dropSignedInvitations(in: &state.value) }
                items[index] = .register(key, state)
            case .register, .receipt, .lastSeen:
                break
            }
        }
        if whole.isGroup { resume(group: whole, in: &items, restoration) }
    }

    private static func renewVisits(in value: inout [UInt8], at time: WallTime) {
        guard var account = GatewayMachine.account(in: value), account.devices.count > 1 else { return }
        account.renewVisits(at: time)
        value = account.encode()
    }

    /// Members cannot check an invitation from before the restore. They would all stop writing when it is accepted.
    private static func dropSignedInvitations(in value: inout [UInt8]) {
        do throws(ByteReaderError) {
            var groups = try JoinedGroups(decoding: value)
            let signed = groups.invitations.filter { $0.signature != nil }
            for invitation in signed { groups.removeInvitation(into: invitation.group) }
            if !signed.isEmpty { value = groups.encode() }
        } catch {
            // Nobody can accept an invitation from an unreadable list.
        }
    }

    /// The window is dropped. Its unfinished messages are still in the group's mailbox, and get new numbers.
    private static func resume(group: Address, in items: inout [CopyItem], _ restoration: Restoration) {
        guard let found = register(group, in: items), var list = Group(stored: found.state.value) else { return }
        var (index, state) = found
        list.resume(at: restoration.groupVersion, time: restoration.restoredAt)
        state.value = list.encode()
        items[index] = .register(group, state)

        let key = group.part(GroupOrder.part)
        var next = restoration.groupNumber
        if let saved = register(key, in: items) {
            index = saved.index
            next = max(next, GroupOrder(stored: saved.state.value)?.next ?? 1)
            items.remove(at: index)
        } else {
            index = items.firstIndex { $0.cursor.user >= key } ?? items.endIndex
        }
        state.value = GroupOrder(next: next, version: list.publishedVersion).encode()
        items.insert(.register(key, state), at: index)
    }

    private static func register(_ key: Address, in items: [CopyItem]) -> (index: Int, state: RegisterState)? {
        for (index, item) in items.enumerated() {
            if case .register(key, let state) = item { return (index, state) }
        }
        return nil
    }
}

extension RegisterState {
    /// The same value under a higher ballot. That decides it once all owners have it.
    func decided(above ballot: Ballot, by rounds: UInt64) -> RegisterState {
        let higher = Ballot(round: min(ballot.round + rounds, Ballot.roundMax), proposer: accepted.proposer)
        return RegisterState(promised: higher, accepted: higher, value: value)
    }
}
