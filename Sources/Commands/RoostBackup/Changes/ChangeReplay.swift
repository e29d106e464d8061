import RoostCore
import RoostNode

/// The changes that continue a backup. They end before the first unusable piece: later ones alone could give a
/// name's messages to its next holder, or make half an account.
public struct ChangeReplay: Sendable {
    /// Which pieces to read.
    public enum Extent: Equatable, Sendable {
        /// Those that have nothing from after this time.
        case until(WallTime)
        /// Only the last one, and those that the listing lacks. The changes are then of no use.
        case end
    }

    private static let readsAtOnce: Int = 16
    /// In a longer gap between pieces, the follower may have been away while a backup ran.
    private static let gapMax: TimeSpan = .seconds(120)

    /// They are complete up to this time; `nil` if there are none.
    public private(set) var savedAt: WallTime?
    /// The file for which later changes may be missing.
    public private(set) var fault: UnusableFile?
    /// The newer backup that later changes need.
    public private(set) var laterBase: Int?
    private(set) var changes = RegisterChanges()
    /// The last piece among them.
    private(set) var last: ChangePosition?
    /// Whether a series has pieces from shortly before the chosen time and from after it.
    private var spansChosenTime: Bool = false
    private let index: BackupIndex
    private let extent: Extent

    /// Reads the newest series that has caught up with this backup.
    public init(
        _ saved: ChangeArchive, after index: BackupIndex, in archive: BackupArchive, extent: Extent = .until(.highest)
    ) async throws {
        (self.index, self.extent) = (index, extent)
        guard !saved.lengths.isEmpty || index.notes?.lastChange?.series ?? 0 > 0 else { return }
        let start: ChangePosition = try await archive.lastChange(before: index.number)
        var faults: [UnusableFile] = []
        for series in Set(saved.series + [start.series]).sorted(by: >) where series >= max(1, start.series) {
            do {
                try await read(series, after: start, in: saved)
            } catch let file as UnusableFile {
                faults.append(file)
                if case .failure(let head) = try await saved.end(of: series).head { faults.append(head) }
            }
            if savedAt != nil { break }
            (changes, last) = (RegisterChanges(), nil)
        }
        if let laterBase, try await archive.lacksBackup(laterBase) {
            faults.append(archive.unusable(FileName(number: laterBase), .missing))
        }
        if spansChosenTime {
            // Newer series need no key or later release then. Damage still counts: a clock may have been set back.
            faults.removeAll {
                switch $0.fault {
                case .needsKey, .newer: true
                default: false
                }
            }
            laterBase = nil
        }
        fault = faults.first
        if let time = savedAt, time < index.time { savedAt = last == nil ? nil : index.time }
    }

    private mutating func read(_ series: Int, after noted: ChangePosition, in saved: ChangeArchive) async throws {
        let (end, head): (Int, Result<ChangePiece, UnusableFile>) = try await saved.end(of: series)
        if case .success(let piece) = head {
            // Its own backup has vanished, and this one was made after its end.
            let isReplaced: Bool = piece.base > index.number && ChangePosition(series: series, piece: end) <= noted
            guard !isReplaced, continues(piece) else { return }
        }
        let start: Int = series == noted.series ? noted.piece : 0
        for first in stride(from: start + 1, through: end, by: Self.readsAtOnce) {
            let names: [ChangeName] = (first...end).prefix(Self.readsAtOnce).map {
                ChangeName(series: series, piece: $0)
            }
            .filter { extent != .end || $0.piece == end || saved.lengths[$0] == nil }
            for (name, result) in zip(names, try await saved.read(names)) {
                guard try take(result.get(), named: name, in: saved) else { return }
            }
        }
        // Only the head shows that no piece is missing at the end.
        if try head.get().position.piece == end {
            _ = try take(head.get(), named: ChangeName(series: series), in: saved)
        }
    }

    private mutating func continues(_ piece: ChangePiece) -> Bool {
        guard piece.base > index.number else { return piece.round.cluster == index.facts.cluster }
        laterBase = laterBase ?? piece.base
        return false
    }

    /// Returns whether to go on.
    private mutating func take(_ piece: ChangePiece, named name: ChangeName, in saved: ChangeArchive) throws -> Bool {
        guard continues(piece) else { return false }
        if case .until(let time) = extent, piece.readAt > time {
            if let savedAt, index.key == nil || piece.key != nil { spansChosenTime = time.since(savedAt) < Self.gapMax }
            return false
        }
        if index.key != nil, piece.key == nil {
            // Anybody could have written it. A head that is older than the first encrypted backup adds nothing.
            guard name.piece == nil, piece.savedAt < index.time else { throw saved.unusable(name, .notEncrypted) }
            return false
        }
        do {
            try changes.add(encoded: piece.round.changes)
            for account in piece.arrivals { try changes.add(arrival: account) }
        } catch {
            throw saved.unusable(name, .unknownContent("\(error)"))
        }
        if name.piece != nil { last = piece.position }
        if piece.savedAt != 0 { savedAt = piece.savedAt }
        return true
    }
}
