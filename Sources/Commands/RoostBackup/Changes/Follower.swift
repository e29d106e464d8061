import RoostCore
import RoostNode

/// Saves a cluster's changes, one step after the other. Any step may fail, and the next one misses nothing.
public struct Follower {
    /// What a step has done.
    public enum Step: Sendable {
        /// Nothing had changed.
        case idle
        /// It has saved changes.
        case saved
        /// The nodes no longer know all changes, so it compares the cluster with the newest backup.
        case catchingUp
        /// Nothing: it needs a newer backup to build on. Make one, and call ``Follower/hasBackedUp()``.
        case needsBackup
    }

    /// What a listing of the target shows of the newest backup and its changes.
    private struct Survey {
        let archive: BackupArchive
        let saved: ChangeArchive
        /// `nil` if the newest backup is unusable or gone.
        var newest: (index: BackupIndex, replay: ChangeReplay)?
    }

    /// How often the head is written while nothing changes.
    private static let headPause: Duration = .seconds(60)
    /// How often the target is listed. Each of its files makes the pause longer.
    private static let checkPause: (least: Duration, perFile: Duration) = (.seconds(15), .milliseconds(10))
    private static let piecesPerCheck: Int = 16

    /// The share of the time in which it works while it catches up, from 1 to 100.
    public var pacePercent: Int = 100
    /// The target has all changes from before this time; `nil` until the target was read.
    public private(set) var savedAt: WallTime?
    /// The time in the last head that it has written or continued, and that of the newest backup then.
    public private(set) var written: (at: WallTime, after: WallTime)?

    private let backups: any BackupTarget
    private let target: any BackupTarget
    private let keys: Keyring?
    private let cluster: any FollowedCluster
    private let accounts: any BackupAccounts
    /// The end of the series; `nil` if it must be read from the target.
    private var head: ChangePiece?
    private var backupAt: WallTime = 0
    private var headDue: ContinuousClock.Instant = .now
    private var checkDue: ContinuousClock.Instant = .now + Self.checkPause.least
    private var checked: ChangePosition = ChangePosition()
    private var catchUp: CatchUp?
    private var damage: (text: String, backup: Int)?
    /// The loss for which it has asked for a backup, and that for which it has got one.
    private var losses: (asked: WallTime, answered: WallTime) = (0, 0)

    /// Prepares to follow. `changes` is the part ``TargetPart/changes`` of the same place as `backups`.
    public init(
        backups: any BackupTarget, changes: any BackupTarget, keys: Keyring?, cluster: any FollowedCluster,
        accounts: any BackupAccounts
    ) {
        (self.backups, target, self.keys, self.cluster, self.accounts) = (backups, changes, keys, cluster, accounts)
    }

    /// Says that the newest backup is from after the last step, whatever the clocks say.
    public mutating func hasBackedUp() { losses.answered = losses.asked }

    /// What it has last found missing or damaged since the previous call.
    public mutating func takeDamage() -> String? { damage.take()?.text }

    /// Reads the cluster once, and saves what is new.
    public mutating func step(now: () -> WallTime) async throws -> Step {
        let isCheckDue: Bool = catchUp == nil && .now >= checkDue
        if isCheckDue, let series = head?.position.series, try await !hasOwnHead(of: series) { head = nil }
        if head == nil { try await resume() }
        guard var piece = head else { return try await beginSeries(now: now) }
        if isCheckDue, try await !canRestore(upTo: piece.position) {
            return try await beginSeries(now: now)
        }
        var rest: CatchUp? = catchUp
        let found: [UInt8] = try await rest?.next(from: accounts, pacePercent: pacePercent) ?? []
        let askedAt: WallTime = now()
        let round: ChangeRound = try await cluster.changes(after: piece.round.cursor)
        guard round.isComplete, round.cluster == piece.round.cluster, round.lossAt <= piece.round.lossAt else {
            return try await beginSeries(now: now)
        }
        if rest?.isDone == true { rest = nil }
        // They come first, and keep the old cursor. So no replay has an arrival without its messages.
        try await Arrivals(cluster: cluster, accounts: accounts).read(in: round.changes + found) { portion in
            (piece.arrivals, piece.readAt) = (portion, now())
            try await append(&piece)
        }
        (piece.round, piece.readAt, piece.savedAt) = (round, now(), rest == nil ? askedAt : 0)
        piece.round.changes += found
        let hasNews: Bool = !piece.round.changes.isEmpty
        if hasNews || catchUp != nil || .now >= headDue { try await append(&piece) } else { head = piece }
        catchUp = rest
        guard rest == nil else { return .catchingUp }
        savedAt = askedAt
        return hasNews ? .saved : .idle
    }

    private mutating func survey() async throws -> Survey {
        let archive = try await BackupArchive(backups, keys: keys)
        var survey = Survey(archive: archive, saved: try await ChangeArchive(target, keys: keys))
        guard let number = archive.numbers.first else { return survey }
        // A run that has ended since then may have pruned the file.
        if damage?.backup != number { damage = nil }
        do {
            let index: BackupIndex = try await archive.index(number)
            if let absent = archive.absences(in: index).first { throw absent }
            // Its messages and files need a new run, which also warns.
            if await cluster.placeOfSuccessor(of: index) == .here, try await archive.lacksBackup(number + 1) {
                return survey
            }
            let replay = try await ChangeReplay(survey.saved, after: index, in: archive, extent: .end)
            if let base = replay.laterBase { (savedAt, damage) = (index.time, ("Backup \(base) is missing.", number)) }
            if let fault = replay.fault { note(fault, after: index) }
            survey.newest = (index, replay)
            backupAt = index.time
        } catch let file as UnusableFile {
            if file.isLost { damage = ("\(file)", number) }
        }
        return survey
    }

    private mutating func note(_ file: UnusableFile, after index: BackupIndex) {
        savedAt = index.time
        if file.isLost { damage = ("\(file)", index.number) }
    }

    /// Another disk or an older copy has the same names, but its series does not end at this follower's cursor.
    private func hasOwnHead(of series: Int) async throws -> Bool {
        let unlisted: ChangeArchive = ChangeArchive(unlisted: target, keys: keys)
        guard case .success(let stored) = try await unlisted.read(ChangeName(series: series)) else { return false }
        return stored.readAt == written?.at
    }

    /// Whether the target lists all that a restore needs, and the next few pieces in turn are whole.
    private mutating func canRestore(upTo end: ChangePosition) async throws -> Bool {
        let survey: Survey = try await survey()
        let (archive, saved): (BackupArchive, ChangeArchive) = (survey.archive, survey.saved)
        guard let (index, replay) = survey.newest, replay.fault == nil, replay.laterBase == nil,
            saved.series.first == end.series, head?.base ?? 0 <= index.number
        else { return false }
        let noted: ChangePosition = try await archive.lastChange(before: index.number)
        let start: ChangePosition = max(checked, noted, ChangePosition(series: end.series))
        let due: [ChangeName] = saved.names(upTo: end).filter { $0.piece != nil && $0.position > start }
        for case .failure(let file) in try await saved.read(Array(due.prefix(Self.piecesPerCheck))) {
            note(file, after: index)
            return false
        }
        checked = due.count > Self.piecesPerCheck ? due[Self.piecesPerCheck - 1].position : ChangePosition()
        let files: Int = archive.lengths.count + saved.lengths.count
        checkDue = .now + Self.checkPause.least + Self.checkPause.perFile * files
        return true
    }

    /// Goes on with the newest series, if it has caught up and lacks no piece.
    private mutating func resume() async throws {
        catchUp = nil
        // A lock would create the folder of a disk that is not mounted.
        if savedAt != nil { _ = try await BackupArchive(backups, keys: keys).chosenNumber(nil) }
        try await target.unlock()
        try await target.lock()
        let survey: Survey = try await survey()
        guard let (index, replay) = survey.newest else { return }
        // A listing does not show the damage that a reading has found.
        savedAt = max(index.time, min(savedAt ?? .highest, replay.savedAt ?? 0))
        guard replay.fault == nil, replay.laterBase == nil, index.key == keys?.active else { return }
        // Its next report replaces the cluster's note, so no run could find this later.
        if await hasLostChanges(after: index) {
            damage = ("\(target) has lost changes after backup \(index.number), or is an older copy.", index.number)
            return
        }
        guard let series = survey.saved.series.first,
            case (let last, .success(var piece)) = try await survey.saved.end(of: series), piece.savedAt != 0,
            piece.base <= index.number, piece.key == index.key, piece.round.cluster == index.facts.cluster
        else { return }
        // If the head is behind, the next piece repeats the changes of the last one.
        piece.position.piece = last
        // That last one may be pruned by now, and its number must not be used again.
        guard try await survey.archive.highestChange() <= piece.position else { return }
        (head, written, headDue) = (piece, (piece.readAt, backupAt), .now)
    }

    private func hasLostChanges(after index: BackupIndex) async -> Bool {
        let backups: [WallTime] = [index.time, index.notes?.previous ?? 0]
        do {
            return try await TargetLoss.placeOfLost(target, keys: keys, after: backups, asking: cluster) == .here
        } catch {
            // It only warns. Going on from the target's own head misses nothing.
            return false
        }
    }

    private mutating func beginSeries(now: () -> WallTime) async throws -> Step {
        let facts: ClusterFacts = try await cluster.facts()
        guard !facts.isNewer else { throw BackupError.newerCluster }
        var round: ChangeRound = try await cluster.changes(after: [])
        round.changes = []
        head = nil
        let survey: Survey = try await survey()
        let archive: BackupArchive = survey.archive
        let search = SetbackSearch(cluster: cluster, accounts: accounts)
        if savedAt != nil { _ = try archive.chosenNumber(nil) }
        // After a loss, ballots begin again. They would lose against those of an earlier backup.
        guard let index = survey.newest?.index, index.facts.cluster == round.cluster,
            index.key == keys?.active,
            round.lossAt <= max(index.time, losses.answered),
            try await !search.verdict(before: index.number + 1, in: archive, survey.saved).needsRun
        else {
            losses.asked = round.lossAt
            return .needsBackup
        }
        let listed: Int = survey.saved.series.first ?? 0
        let noted: Int = try await archive.highestChange().series
        let position = ChangePosition(series: max(listed, noted) + 1)
        try await writeHead(
            ChangePiece(position: position, base: index.number, key: index.key, readAt: now(), round: round))
        (catchUp, savedAt) = (CatchUp(with: index, in: archive), max(savedAt ?? 0, index.time))
        return .catchingUp
    }

    /// Leaves the new head in `piece`.
    private mutating func append(_ piece: inout ChangePiece) async throws {
        // After a failure, only the target knows what it has.
        head = nil
        let name = ChangeName(series: piece.position.series)
        guard try await hasOwnHead(of: name.series) else {
            throw BackupError.target("\(target)", reason: "\(name) is gone or replaced. Check that the disk is mounted")
        }
        if !piece.isHead {
            piece.position.piece += 1
            try await target.write("\(ChangeName(series: name.series, piece: piece.position.piece))", piece.encode())
        }
        (piece.round.changes, piece.arrivals) = ([], [])
        try await writeHead(piece)
    }

    private mutating func writeHead(_ piece: ChangePiece) async throws {
        try await target.write("\(ChangeName(series: piece.position.series))", piece.encode())
        (head, written, headDue) = (piece, (piece.readAt, backupAt), .now + Self.headPause)
    }
}
