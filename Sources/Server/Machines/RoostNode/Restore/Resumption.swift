import RoostConsensus
import RoostCore
import RoostMessages
import RoostRegisters
import RoostRing

/// Prepares an account from the past for devices that are ahead of it. The page on restoring has the reasons.
public enum Resumption {
    /// Changes the items of one user or group, which are in copying order. Equal arguments give an equal result.
    public static func adjust(_ items: inout [CopyItem], of whole: Address, restoration: Restoration) {
        items.removeAll { $0.cursor.user.belongsToHosts }
        for index in items.indices {
            switch items[index] {
            case .stream(let user, var stream):
                stream.closeHoles(isOfGroupMailbox: user.isGroup)
                items[index] = .stream(user, stream)
            case .register(let key, var state):
                guard case .adjust(let change) = key.storedKind?.rules.restore else { break }
                change(&state.value, restoration.restoredAt)
                items[index] = .register(key, state)
            case .receipt, .lastSeen:
                break
            }
        }
        if whole.isGroup { resume(group: whole, in: &items, restoration) }
    }

    /// The window is dropped. Its unfinished messages are still in the group's mailbox, and get new numbers.
    private static func resume(group: Address, in items: inout [CopyItem], _ restoration: Restoration) {
        guard let found = register(group, in: items), var list = Group(stored: found.state.value) else { return }
        var (index, state) = found
        list.resume(at: restoration.groupVersion, time: restoration.restoredAt)
        state.value = list.encode()
        items[index] = .register(group, state)

        let key = group.part(.order)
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
