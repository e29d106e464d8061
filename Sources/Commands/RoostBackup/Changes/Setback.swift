import RoostCore

/// A cluster has lost changes that its target may have saved, and has gone on. No restore can take both sides, because
/// their ballots say nothing about each other.
public struct Setback: Equatable, Sendable {
    /// The number of the last backup that is known to be from before.
    public let before: Int
    /// The number of the backup that has noted it first.
    public let after: Int
    /// Some of the accounts that have gone back. Only the first backup names them.
    var undone = BackupGaps()
    /// It covers the losses that were found up to this time.
    var lossAt: WallTime = 0
    /// The last piece from before.
    var position = ChangePosition()

    /// The users that are known to have gone back. A group's address looks like that of a cluster's record.
    public var names: [String] {
        undone.accounts.filter { UserName($0) != nil }.sorted()
    }

    mutating func cover(_ losses: LossHistory) {
        lossAt = max(lossAt, losses.openAt, losses.acceptedAt, losses.rewoundAt)
    }

    /// Those between the backups of one cluster. Both lists begin with the oldest.
    static func all(among backups: [BackupIndex]) -> [Setback] {
        var found: [Setback] = []
        for setback in backups.compactMap({ $0.notes?.setback }) where setback.after != found.last?.after {
            found.append(setback)
        }
        // Without notes, the generation still shows a cluster's first rewind. The next run finds later ones again.
        for (old, new) in zip(backups, backups.dropFirst())
        where new.notes == nil && new.facts.generation > old.facts.generation {
            guard !found.contains(where: { $0.before < new.number && new.number <= $0.after }) else { continue }
            found.append(Setback(before: old.number, after: new.number))
        }
        return found.sorted { $0.after < $1.after }
    }

    func write(to writer: inout ByteWriter) {
        for number in [before, after] { writer.writeCount(number) }
        undone.write(to: &writer)
        writer.writeNumber(lossAt)
        position.write(to: &writer)
    }

    static func read(from reader: inout ByteReader) throws -> Setback {
        Setback(
            before: try reader.readCount(limit: FileName.numberMax),
            after: try reader.readCount(limit: FileName.numberMax), undone: try .read(from: &reader),
            lossAt: try reader.readWallTime(), position: try .read(from: &reader))
    }
}
