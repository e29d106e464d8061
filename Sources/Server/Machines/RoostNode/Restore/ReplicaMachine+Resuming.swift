import RoostConsensus
import RoostCore
import RoostRing

extension ReplicaMachine {
    /// Applies the ``Resumption`` to the registers of a slot in place. Call it until it returns true: then the log has
    /// them. Only the single owner of a quarantined slot may do that, because it decides them without a round.
    mutating func resumeAccounts(of slot: Slot, after restoration: Restoration, into actions: inout [ShardAction])
        -> Bool
    {
        guard !isLoggingCopies(of: slot) else { return false }
        let changed: [CopyItem]
        if missing[slot].isResumed {
            // The log has refused these.
            changed = users(of: slot).compactMap { key in
                registers[key].flatMap { $0.state == $0.durable ? nil : .register(key, $0.state) }
            }
        } else {
            guard !wantIdleAccounts(.all, of: slot) else { return false }
            missing[slot].isResumed = true
            changed = residents(of: slot).flatMap { resumed($0, after: restoration) }
        }
        _ = merge(CopyPage(items: changed, next: nil), of: slot, into: &actions)
        return !isLoggingCopies(of: slot)
    }

    /// The registers of an account that change, with ballots that win the merge.
    private func resumed(_ whole: Address, after restoration: Restoration) -> [CopyItem] {
        var items: [CopyItem] = addresses(of: whole).compactMap { key in
            registers[key].map { .register(key, $0.state) }
        }
        Resumption.adjust(&items, of: whole, restoration: restoration)
        return items.compactMap { item in
            guard case .register(let key, let state) = item, case let held = registers[key]?.state ?? RegisterState(),
                held.value != state.value
            else { return nil }
            return .register(key, state.decided(above: held.promised, by: 1))
        }
    }
}
