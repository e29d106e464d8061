import RoostNode

/// Finds what has changed since a backup as the next backup would, but takes only the registers.
struct CatchUp {
    /// The journals of the nodes must be read in between.
    private static let portion: Duration = .seconds(2)

    private let index: BackupIndex
    private let archive: BackupArchive
    private var sweep: SlotSweep
    private var slot: Int = 0

    init(with index: BackupIndex, in archive: BackupArchive) {
        (self.index, self.archive, sweep) = (index, archive, SlotSweep(index.packs))
    }

    var isDone: Bool { slot == index.facts.slots }

    /// The encoded changes of the next slots.
    mutating func next(from accounts: any BackupAccounts, pacePercent: Int) async throws -> [UInt8] {
        var changes = RegisterChanges()
        var pacer = Pacer(percent: pacePercent)
        let end: ContinuousClock.Instant = .now + Self.portion
        while !isDone, .now < end {
            let known: SlotSweep.Entries = try await sweep.entries(of: slot, table: table)
            let changed: [String] = try await accounts.list(slot)
                .filter { known[PackEntry.Key(kind: .account, name: $0.name)]?.entry.version != $0.version }
                .map(\.name)
            try await accounts.readAll(changed, slot: slot) { try changes.add(account: $0) }
            slot += 1
            try await pacer.rest()
        }
        return changes.encode()
    }

    /// The accounts of a damaged or deleted pack all count as changed.
    private func table(of pack: Pack) async throws -> [PackEntry] {
        do {
            return try await archive.table(of: pack, key: index.key)
        } catch is UnusableFile {
            return []
        }
    }
}
