import RoostCore

extension SimulationOptions {
    /// Damages logs while messages wait in them. Half of the clusters shrink. A third of the runs, and all on a single
    /// node, have damage beyond the promises.
    public mutating func useDamage(seed: UInt64) {
        var random = SeededRandom(seed: seed ^ 0xDA3A6E)
        bitRots = 2 + random.below(10)
        segmentRecords = [8, 8, 24, 64][random.below(4)]
        passSeconds = [2, 12, 60][random.below(3)]
        absences = max(absences, people + random.below(people + 1))
        if nodes > 1, random.below(2) == 0 {
            shrinks = nodes - 1 - random.below(2)
            // Without three members, a lost disk may have had the only vote.
            (wipes, restores, lostMajorities) = (0, 0, 0)
        }
        guard nodes == 1 || random.below(3) == 0 else { return rewinds = [0, 0, 1, 3][random.below(4)] }
        (ruins, bitRots) = (bitRots, 0)
        (wipes, restores, clones, lostMajorities) = (0, 0, 0, 0)
        // Two owners that have lost unknown records leave gaps, which the default closes only after the run.
        if nodes > 1 || ringChanges > 0 { gapSeconds = 300 }
        keepOnlyChats()
    }

    /// Accounts that nobody uses, so that a run can go on without them.
    var bystanders: [UserName] { ruins > 0 ? (0..<3).compactMap { UserName("bystander-\($0)") } : [] }

    /// Leaves out everything whose state cannot be checked after a loss.
    mutating func keepOnlyChats() {
        // The accounts on lost disks are lost.
        accountOperations = 0
        // A group may lose its list, or go back to an earlier one.
        (groups, groupMessages, memberChanges) = (0, 0, 0)
        // The owners may lose the fact that there is another device, and which messages a device has missed.
        (devices, laggingMessages) = (0, 0)
        // They may also lose contacts, blocks and erasures.
        dropRelations()
        // The loss of hostile clients' messages cannot be checked.
        hostileClients = 0
    }
}
