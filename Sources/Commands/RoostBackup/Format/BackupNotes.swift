import RoostCore

/// What a run knows about its backup beyond the index, which release 0.7 reads and which therefore cannot grow.
public struct BackupNotes: Equatable, Sendable {
    /// What the cluster had listed, but could not read.
    public internal(set) var lacks = BackupGaps()
    /// What the cluster's open losses named; `nil` if none was known.
    public internal(set) var lost: BackupGaps?
    /// Whether the run was told to leave out the files.
    public internal(set) var isWithoutMedia: Bool = false
    var weekly: Int = 0
    var monthly: Int = 0
    /// The time of the backup before, which may be deleted by now; 0 for none.
    var previous: WallTime = 0
    /// The last piece of changes that existed before the run; `nil` if the run did not look.
    var lastChange: ChangePosition?
    /// The cluster's last setback. Only a run that has looked at the changes notes it.
    public internal(set) var setback: Setback?
    /// Whether the cluster has stored the stamp of this backup.
    var isStamped: Bool = false
    /// The losses behind ``lost``, if the run has noted them.
    var losses: [NotedLoss] = []

    /// Whether the files in ``lost`` are known to be all that was lost.
    var hasLostOnlyFiles: Bool { !losses.isEmpty && losses.allSatisfy(\.isOnlyFiles) }

    /// Whether the run could not read everything, or met an open loss.
    public var lacksData: Bool { !lacks.isEmpty || lost != nil }

    func write(to writer: inout ByteWriter) {
        for count in [weekly, monthly] { writer.writeCount(count) }
        writer.write(isWithoutMedia)
        lacks.write(to: &writer)
        writer.write(lost != nil)
        lost?.write(to: &writer)
        writer.writeNumber(previous)
        guard let lastChange else { return }
        lastChange.write(to: &writer)
        writer.write(setback != nil)
        setback?.write(to: &writer)
        writer.write(isStamped)
        writer.writeCount(losses.count)
        for loss in losses { loss.write(to: &writer) }
    }

    /// It leaves further bytes unread, so a later release can append fields.
    static func read(from reader: inout ByteReader) throws -> BackupNotes {
        var notes = BackupNotes()
        notes.weekly = try reader.readCount(limit: BackupIndex.keptMax)
        notes.monthly = try reader.readCount(limit: BackupIndex.keptMax)
        notes.isWithoutMedia = try reader.readBool()
        notes.lacks = try .read(from: &reader)
        if try reader.readBool() { notes.lost = try BackupGaps.read(from: &reader) }
        notes.previous = try reader.readWallTime()
        if reader.left > 0 { notes.lastChange = try ChangePosition.read(from: &reader) }
        if reader.left > 0, try reader.readBool() { notes.setback = try Setback.read(from: &reader) }
        if reader.left > 0 { notes.isStamped = try reader.readBool() }
        let count: Int = reader.left > 0 ? try reader.readCount(limit: BackupIndex.bytesMax) : 0
        for _ in 0..<count { notes.losses.append(try .read(from: &reader)) }
        return notes
    }
}
