import RoostCore

/// A time between a cluster's setbacks, as far as the target can restore it.
public struct Stretch: Sendable {
    /// Its newest backup.
    public let index: BackupIndex
    /// Whether that backup is known to need a lost pack.
    public let isDamaged: Bool
    /// How far the changes continue that backup; `nil` if there are none.
    public let savedAt: WallTime?
    /// What has ended it; `nil` for the last one.
    public let setback: Setback?

    /// The other stretches of a backup's cluster that have a backup by the time `end`, the oldest first.
    public static func beside(
        _ chosen: BackupIndex, in archive: BackupArchive, with saved: ChangeArchive, until end: WallTime
    ) async throws -> [Stretch] {
        guard
            !saved.lengths.isEmpty || chosen.notes == nil && chosen.facts.generation > 0 || chosen.notes?.setback != nil
        else { return [] }
        var backups: [BackupIndex] = []
        for number in archive.numbers.reversed() {
            guard let index = try await archive.indexIfUsable(number) else { continue }
            if index.facts.cluster == chosen.facts.cluster { backups.append(index) }
        }
        var (others, first): ([Stretch], Int) = ([], 0)
        for setback: Setback? in Setback.all(among: backups) + [nil] {
            let numbers: Range<Int> = first..<max(first, (setback?.before ?? FileName.numberMax) + 1)
            first = numbers.upperBound
            guard !numbers.contains(chosen.number),
                let index = backups.last(where: { numbers.contains($0.number) && $0.time <= end })
            else { continue }
            let replay = try await ChangeReplay(saved, after: index, in: archive, extent: .end)
            // A weekly or monthly backup has outlived its changes, and must not stop restores for months.
            guard index.number > chosen.number || index.number == setback?.before || replay.savedAt != nil else {
                continue
            }
            others.append(
                Stretch(
                    index: index, isDamaged: archive.isDamaged(index), savedAt: replay.savedAt.map { min($0, end) },
                    setback: setback))
        }
        return others
    }
}
