import RoostConsensus
import RoostCore
import RoostRing

/// Applies the ``Resumption`` to accounts in place. Only the single owner of a quarantined slot may do that: it decides
/// registers without a round, so no proposer may be at work.
extension ReplicaMachine {
    /// All accounts of the slot must be in memory.
    mutating func resumeAccounts(of slot: Slot, after restoration: Restoration, into actions: inout [ShardAction]) {
        for whole in residents(of: slot) {
            var items: [CopyItem] = addresses(of: whole).flatMap { pieces(of: $0, after: nil) }
            Resumption.adjust(&items, of: whole, restoration: restoration)
            _ = merge(CopyPage(items: items.compactMap(change), next: nil), of: slot, into: &actions)
        }
    }

    /// Returns whether the log has all of that. Registers that it has refused are logged again.
    mutating func logResumed(_ slot: Slot, into actions: inout [ShardAction]) -> Bool {
        guard !isLoggingCopies(of: slot) else { return false }
        let refused: [CopyItem] = users(of: slot).compactMap { key in
            registers[key].flatMap { $0.state == $0.durable ? nil : .register(key, $0.state) }
        }
        _ = merge(CopyPage(items: refused, next: nil), of: slot, into: &actions)
        return !isLoggingCopies(of: slot)
    }

    /// An item in the form in which it wins the merge; `nil` if it changes nothing.
    private func change(_ item: CopyItem) -> CopyItem? {
        switch item {
        case .register(let key, let state):
            let held: RegisterState = registers[key]?.state ?? RegisterState()
            return held.value == state.value ? nil : .register(key, state.decided(above: held.promised, by: 1))
        case .stream: return item
        case .receipt, .lastSeen: return nil
        }
    }
}
