import RoostCore
import RoostNode

/// Finds out whether a cluster is behind the changes in its target: by its record of losses, and by comparing the
/// newest changes with its accounts. Only the comparison shows a node that runs on an older copy of its directory.
public struct SetbackSearch: Sendable {
    /// An older copy lacks the newest changes, so these are enough.
    private static let (filesMax, accountsMax): (Int, Int) = (64, 256)

    private let target: any BackupTarget
    let cluster: any FollowedCluster
    let accounts: any BackupAccounts

    /// Prepares a search in the part ``TargetPart/changes`` of a target.
    public init(changes: any BackupTarget, cluster: any FollowedCluster, accounts: any BackupAccounts) {
        (target, self.cluster, self.accounts) = (changes, cluster, accounts)
    }

    /// The setback that a new backup of this number must note: a new one, or else the last one of this cluster.
    /// A cluster that knows nothing of a new one is told. `found` is one that the newest backup has shown.
    func latest(before number: Int, in archive: BackupArchive, found: Setback? = nil) async throws -> Setback? {
        let saved = try await ChangeArchive(target, keys: archive.keys)
        if var found {
            found.position = try await saved.end()
            return found
        }
        let facts: ClusterFacts = try await cluster.facts()
        guard let last = try await lastWithNotes(of: facts.cluster, in: archive) else { return nil }
        var known: Setback? = last.notes?.setback
        known?.undone = BackupGaps()
        let files: [ChangeName] = saved.lengths.keys.filter { $0.position > known?.position ?? ChangePosition() }
            .sorted { $0.position < $1.position }.suffix(Self.filesMax).reversed()
        guard let head = try await first(of: files, in: saved), head.round.cluster == facts.cluster else {
            return known
        }
        let round: ChangeRound? = await round(after: head)
        let hasNewLoss: Bool = round.map { $0.lossAt > head.round.lossAt } ?? true
        guard hasNewLoss || round?.isComplete != true else { return known }
        // The accounts come first: their slots answer only after their losses are recorded.
        let undone: Set<String> = try await undone(by: files, in: saved, facts)
        var (open, accepted): (WallTime, WallTime) = try await cluster.lossesFoundAt()
        let covered: WallTime = known?.lossAt ?? 0
        let isRecorded: Bool =
            open > max(covered, head.round.lossAt) || accepted > max(covered, head.readAt, last.time)
        let hasRewound: Bool = hasNewLoss && facts.generation > last.facts.generation
        guard isRecorded || hasRewound || !undone.isEmpty else { return known }
        // Pieces from before a known loss prove no new one.
        if !isRecorded, try await !self.undone(by: files, since: head.round.lossAt, in: saved, facts).isEmpty {
            try await cluster.recordOlderCopy()
            (open, accepted) = try await cluster.lossesFoundAt()
        }
        return Setback(
            before: min(max(last.number, head.base), number - 1), after: number,
            undone: BackupGaps(accounts: undone), lossAt: max(covered, open, accepted),
            position: try await saved.end())
    }

    /// Throws if the last piece follows this backup and is lost. It may have been the only sign of a setback.
    func checkEnd(after index: BackupIndex, keys: Keyring?) async throws {
        let saved = try await ChangeArchive(target, keys: keys)
        let end: ChangePosition = try await saved.end()
        guard end.piece > 0, let noted = index.notes?.lastChange, end > noted,
            case .failure(let file) = try await saved.read(ChangeName(series: end.series, piece: end.piece))
        else { return }
        if file.isLost { throw file }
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

    private func undone(
        by files: [ChangeName], since lossAt: WallTime = 0, in saved: ChangeArchive, _ facts: ClusterFacts
    ) async throws -> Set<String> {
        guard let slots = SlotCount(facts.slots) else { throw BackupError.invalidAnswer(name: "the slots") }
        var (changes, names): (RegisterChanges, Set<String>) = (RegisterChanges(), [])
        for file in files where names.count < Self.accountsMax {
            guard case .success(let piece) = try await saved.read(file), piece.round.cluster == facts.cluster,
                piece.round.lossAt >= lossAt
            else { continue }
            try changes.add(encoded: piece.round.changes)
            names.formUnion(Set(changes.names).subtracting(names).sorted().prefix(Self.accountsMax - names.count))
        }
        var undone: Set<String> = []
        for (slot, wholes) in Dictionary(grouping: names.compactMap { Address($0) }, by: { slots.slot(of: $0) }) {
            // A read goes by the last listing, which must be newer than the changes.
            _ = try await accounts.list(Int(slot.index))
            for whole in wholes {
                guard let bytes = try await read(whole, slot: Int(slot.index)) else { continue }
                if try changes.isAhead(of: bytes, of: whole) { undone.insert(whole.text) }
            }
        }
        return undone
    }

    func read(_ whole: Address, slot: Int) async throws -> [UInt8]? {
        do {
            return try await accounts.read([whole.text], slot: slot).first?.bytes
        } catch BackupError.unreadable {
            // The nodes repair it, or record its loss.
            return nil
        }
    }
}
