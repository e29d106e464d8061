import RoostNode

/// Finds what has changed since a backup as the next backup would, but takes only the registers.
struct CatchUp {
    /// The journals of the nodes must be read in between.
    private static let portion: Duration = .seconds(2)
    private static let batch: Int = 64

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
            var changed: ArraySlice<String> = try await accounts.list(slot)
                .filter { known[PackEntry.Key(kind: .account, name: $0.name)]?.entry.version != $0.version }.map(
                    \.name)[...]
            while let first = changed.first {
                let answer: [(name: String, bytes: [UInt8])] = try await accounts.read(
                    Array(changed.prefix(Self.batch)), slot: slot)
                guard !answer.isEmpty, changed.starts(with: answer.map(\.name)) else {
                    throw BackupError.invalidAnswer(name: first)
                }
                for (_, bytes) in answer where !bytes.isEmpty { try changes.add(account: bytes) }
                changed.removeFirst(answer.count)
            }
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
