import RoostCore

/// Decides about a chain of an account that does not continue the stored one. A server that has lost entries shows
/// such a chain, and so does one that lies.
struct ChainForks: Equatable, Sendable {
    enum Verdict: Equatable, Sendable {
        /// It is the stored chain, or continues it.
        case extend
        /// It lacks the last entries, which a device of the account may still upload.
        case keep
        /// It takes the place of the stored chain, and the person is told.
        case replace
        /// It waits for the person.
        case ask
    }

    /// The devices and codes whose removal is only in chains that were replaced, or whose loss the person agreed to.
    private(set) var ended: [DeviceID] = []
    /// The chain that waits for the person.
    private(set) var offered: DeviceChain?

    /// `isEndExpected`: entries that the server lacks may still come.
    mutating func judge(_ shown: DeviceChain, known: DeviceChain, isVerified: Bool, isEndExpected: Bool) -> Verdict {
        offered = nil
        if shown.continues(known) {
            if !ended.contains(where: { shown.index(adding: $0) != nil }) { return .extend }
        } else if isEndExpected, known.continues(shown), known.readers.contains(where: shown.devices.contains) {
            return .keep
        }
        guard isVerified || undoesRemoval(shown, known: known) else { return .replace }
        offered = shown
        return .ask
    }

    /// Whether a removed device or code is listed again, or has signed an entry that the stored chain lacks.
    func undoesRemoval(_ shown: DeviceChain, known: DeviceChain) -> Bool {
        !returned(in: shown, known: known).isEmpty || isSignedByRemoved(shown, known: known)
    }

    /// The entries that repeat the lost removals in the offered chain. None if a removed device has signed there:
    /// only the person knows whose devices it has added.
    func lostRemovals(known: DeviceChain, by own: OwnDevice) throws(Refused) -> [[UInt8]] {
        guard let offered, offered.keys(of: own.device) == own.keys, !isSignedByRemoved(offered, known: known) else {
            return []
        }
        return try offered.entries(removing: returned(in: offered, known: known), adding: own.party, by: own)
    }

    /// Notes that `shown` has taken the place of `known`.
    mutating func replace(_ known: DeviceChain, by shown: DeviceChain) {
        let named: Set<DeviceID> = Set((shown.devices + shown.removed).map(\.id))
        let lost: [DeviceID] = offered == nil ? [] : known.devices.map(\.id)
        ended = (removed(from: known) + lost).filter { !named.contains($0) }.suffix(DeviceChain.entriesMax)
        offered = nil
    }

    private func removed(from known: DeviceChain) -> [DeviceID] { ended + known.removed.map(\.id) }

    private func returned(in shown: DeviceChain, known: DeviceChain) -> [DeviceID] {
        removed(from: known).filter { shown.keys(of: $0) != nil }
    }

    private func isSignedByRemoved(_ shown: DeviceChain, known: DeviceChain) -> Bool {
        let shared: Int = zip(shown.entries, known.entries).count { $0 == $1 }
        return !Set(removed(from: known)).isDisjoint(with: shown.entries.dropFirst(shared).map(DeviceChain.signer))
    }
}
