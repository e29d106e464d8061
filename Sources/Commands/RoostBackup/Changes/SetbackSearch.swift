import RoostCore
import RoostNode

/// Finds out whether a cluster descends from all that its target has. Stamps show that for the backups, and journals
/// for the changes. Without them, it compares accounts.
public struct SetbackSearch: Sendable {
    /// What a search has found. Without a new setback, a doubt and a failure, the cluster descends from the target.
    struct Verdict {
        /// What the next backup must note: a new setback, or else the last one of this cluster.
        var setback: Setback?
        var isNew: Bool = false
        /// Whether none of the cluster's losses explains the new setback.
        var isUnrecorded: Bool = false
        /// Why no search will ever tell.
        var doubt: String?
        /// Why this search could not tell.
        var failure: String?

        /// Whether a run has something to record.
        var needsRun: Bool { isNew || doubt != nil }
    }

    /// The last saved changes, which the journals do not continue, and whether an account is behind them.
    private typealias Gap = (head: ChangePiece, isProven: Bool)

    /// An older copy lacks the newest changes, so these are enough.
    private static let filesMax: Int = 64

    let cluster: any FollowedCluster
    private let accounts: any BackupAccounts

    /// Prepares a search.
    public init(cluster: any FollowedCluster, accounts: any BackupAccounts) {
        (self.cluster, self.accounts) = (cluster, accounts)
    }

    /// Searches, and makes a setback or a doubt an open loss, which lasts whatever happens to the run and its files.
    func record(before number: Int, in archive: BackupArchive, _ saved: ChangeArchive) async throws -> Verdict {
        var verdict: Verdict = try await verdict(before: number, in: archive, saved)
        guard verdict.isUnrecorded || verdict.doubt != nil else { return verdict }
        try await cluster.recordOlderCopy(isCertain: verdict.isUnrecorded)
        if verdict.isNew { verdict.setback?.cover(try await cluster.lossHistory()) }
        return verdict
    }

    /// Changes nothing. `number` is that of the next backup.
    func verdict(before number: Int, in archive: BackupArchive, _ saved: ChangeArchive) async throws -> Verdict {
        let facts: ClusterFacts = try await cluster.facts()
        let last: BackupIndex? = try await lastWithNotes(of: facts.cluster, in: archive)
        var verdict = Verdict(setback: last?.notes?.setback)
        verdict.setback?.undone = BackupGaps()
        var undone = UndoneAccounts(among: accounts)
        let ahead: BackupIndex? = try await backupAhead(in: archive, saved, facts, &undone, &verdict)
        var gap: Gap?
        if ahead == nil, let last { gap = try await self.gap(after: last, in: saved, facts, &undone, &verdict) }
        guard let last else { return verdict }
        let noted: [String] = last.notes?.losses.map(\.key) ?? []
        guard ahead != nil || gap != nil || !noted.isEmpty else { return verdict }
        // The accounts come first: their slots answer only after their losses are recorded.
        let losses: LossHistory = try await cluster.lossHistory()
        let forgotten: String? =
            losses.keys.isSuperset(of: noted)
            ? nil : "It has forgotten a loss that was open during backup \(last.number)."
        verdict.doubt = verdict.doubt ?? forgotten
        let covered: WallTime = verdict.setback?.lossAt ?? 0
        var before: Int? = ahead?.number
        if let ahead {
            let lostAt: WallTime = max(losses.openAt, losses.acceptedAt)
            // Only a loss of unknown records explains a missing stamp, and such a loss has a rewind.
            let explainedAt: WallTime = ahead.notes?.isStamped == true ? min(lostAt, losses.rewoundAt) : lostAt
            verdict.isUnrecorded = explainedAt <= max(ahead.time, covered)
        } else if let (head, isProven) = gap {
            let seen: WallTime = max(covered, head.round.lossAt)
            let isRecorded: Bool = losses.openAt > seen || losses.acceptedAt > max(covered, head.readAt, last.time)
            verdict.isUnrecorded = isProven && !isRecorded
            if isRecorded || losses.rewoundAt > seen || !undone.names.isEmpty { before = max(last.number, head.base) }
        }
        guard let before else { return verdict }
        var setback = Setback(
            before: min(before, number - 1), after: number, undone: BackupGaps(accounts: undone.names),
            lossAt: covered, position: try await saved.end())
        setback.cover(losses)
        return Verdict(setback: setback, isNew: true, isUnrecorded: verdict.isUnrecorded, doubt: forgotten)
    }

    private func compareWithRestore(_ former: FormerCluster, _ verdict: inout Verdict) async {
        do {
            guard let seen = try await cluster.timeSeen(of: former.id), seen < former.savedUntil else { return }
            verdict.doubt = "The target has newer data of the former cluster than the restore has seen."
        } catch {
            verdict.failure = "\(error)"
        }
    }

    /// The newest backup that has something which the cluster has lost.
    private func backupAhead(
        in archive: BackupArchive, _ saved: ChangeArchive, _ facts: ClusterFacts, _ undone: inout UndoneAccounts,
        _ verdict: inout Verdict
    ) async throws -> BackupIndex? {
        var hasReadOne: Bool = false
        for number in archive.numbers where number > verdict.setback?.before ?? 0 {
            let index: BackupIndex? = try await archive.indexIfUsable(number)
            if let index, index.facts.cluster != facts.cluster {
                // Whoever has restored the cluster has chosen to leave the unreadable ones behind.
                if !hasReadOne { verdict.doubt = nil }
                await compareWithRestore(try await FormerCluster(of: index, saved), &verdict)
                return nil
            }
            defer { hasReadOne = hasReadOne || index != nil }
            let state: StampState = await cluster.findStamp(number, at: index?.time)
            // Its run has checked all earlier ones. But without its notes, their setback must be found again.
            if state == .present, index?.notes != nil { return nil }
            if case .unknown(let reason) = state {
                verdict.failure = reason
                return nil
            }
            guard case .absent(let isForgotten, let unstampedAt) = state else { continue }
            let isCertain: Bool = index?.notes?.isStamped == true && !isForgotten
            guard isCertain || !hasReadOne else { continue }
            var flaw: String? = index?.notes == nil ? "Its index or its spare is missing or damaged." : nil
            do {
                if let index { try await undone.compare(with: index, in: archive) }
            } catch {
                flaw = "\(error)"
            }
            if let index, isCertain || !undone.names.isEmpty { return index }
            if let flaw, unstampedAt < index?.time ?? .highest {
                verdict.doubt = "It does not know backup \(number). \(flaw)"
            }
        }
        return nil
    }

    /// `nil` unless the cluster may have lost saved changes.
    private func gap(
        after last: BackupIndex, in saved: ChangeArchive, _ facts: ClusterFacts, _ undone: inout UndoneAccounts,
        _ verdict: inout Verdict
    ) async throws -> Gap? {
        let known: Setback? = verdict.setback
        let files: [ChangeName] = saved.lengths.keys.filter { $0.position > known?.position ?? ChangePosition() }
            .sorted { $0.position < $1.position }.suffix(Self.filesMax).reversed()
        let head: ChangePiece? = try await first(of: files, in: saved)
        let round: ChangeRound? =
            if let head, head.round.cluster == facts.cluster { await round(after: head) } else { nil }
        if let head, let round, round.isComplete, round.lossAt <= head.round.lossAt { return nil }
        // The last piece may have been the only sign of a setback.
        let end: ChangePosition = try await saved.end()
        if end.piece > 0, let noted = last.notes?.lastChange, end > noted,
            case .failure(let file) = try await saved.read(ChangeName(series: end.series, piece: end.piece)),
            file.isLost
        {
            verdict.doubt = "\(file)"
        }
        guard let head, head.round.cluster == facts.cluster else { return nil }
        // Pieces from before a known loss prove no new one.
        return (head, try await undone.compare(with: files, since: head.round.lossAt, in: saved, facts))
    }

    /// A run that has left no notes may have saved a setback unseen. If none has notes, this is the oldest backup.
    private func lastWithNotes(of cluster: UniqueID, in archive: BackupArchive) async throws -> BackupIndex? {
        var last: BackupIndex?
        for number in archive.numbers where last?.notes == nil {
            if let index = try await archive.indexIfUsable(number), index.facts.cluster == cluster { last = index }
        }
        return last
    }

    private func first(of files: [ChangeName], in saved: ChangeArchive) async throws -> ChangePiece? {
        for name in files {
            if case .success(let piece) = try await saved.read(name) { return piece }
        }
        return nil
    }

    private func round(after head: ChangePiece) async -> ChangeRound? {
        do {
            return try await cluster.changes(after: head.round.cursor)
        } catch {
            // Nodes of release 0.7 keep no journals, but can be backed up and compared.
            return nil
        }
    }
}
