import RoostCore
import RoostNode

/// The changes in a target, as one listing has found them. Whatever it reads is checked.
public struct ChangeArchive: Sendable {
    let lengths: [ChangeName: Int]
    private let target: any BackupTarget
    private let keys: Keyring?

    /// Lists the part ``TargetPart/changes`` of a target.
    public init(_ target: any BackupTarget, keys: Keyring?) async throws {
        (self.target, self.keys) = (target, keys)
        lengths = Dictionary(
            try await target.list().compactMap { name, length in ChangeName(name).map { ($0, length) } }
        ) { $1 }
    }

    /// For reading single files.
    init(unlisted target: any BackupTarget, keys: Keyring?) { (self.target, self.keys, lengths) = (target, keys, [:]) }

    /// The newest first.
    var series: [Int] { Set(lengths.keys.map(\.series)).sorted(by: >) }

    /// The position of the last piece, which may be deleted by now.
    func end() async throws -> ChangePosition {
        guard let newest = series.first else { return ChangePosition() }
        return ChangePosition(series: newest, piece: try await end(of: newest).last)
    }

    /// The number of the last piece, and the head. After a crash, the head is one piece behind.
    func end(of series: Int) async throws -> (last: Int, head: Result<ChangePiece, UnusableFile>) {
        let head: Result<ChangePiece, UnusableFile> = try await read(ChangeName(series: series))
        guard case .success(let piece) = head else { return (lastListed(of: series), head) }
        return (max(lastListed(of: series), piece.position.piece), head)
    }

    /// The time in the newest head; 0 if there are no changes. Throws if that head is unusable.
    func lastReadAt() async throws -> WallTime {
        guard let newest = series.first else { return 0 }
        return try await read(ChangeName(series: newest)).get().readAt
    }

    private func lastListed(of series: Int) -> Int {
        lengths.keys.lazy.filter { $0.series == series }.compactMap(\.piece).max() ?? 0
    }

    /// The oldest first.
    func names(upTo end: ChangePosition) -> [ChangeName] {
        lengths.keys.filter { $0.position <= end }.sorted { $0.position < $1.position }
    }

    /// Throws only the errors of the target.
    func read(_ name: ChangeName) async throws -> Result<ChangePiece, UnusableFile> {
        if name.piece != nil, let length = lengths[name] { return try await read(name, length: length) }
        // A follower may have added the piece since the listing, and may replace the head during the reading.
        let length: Int? = try await target.length(of: "\(name)")
        let result: Result<ChangePiece, UnusableFile> = try await read(name, length: length)
        guard case .failure = result else { return result }
        return try await read(name, length: target.length(of: "\(name)"))
    }

    private func read(_ name: ChangeName, length: Int?) async throws -> Result<ChangePiece, UnusableFile> {
        guard let length, let file = try await target.read("\(name)", 0..<min(length, BackupIndex.bytesMax)) else {
            return .failure(unusable(name, .missing))
        }
        do {
            let piece: ChangePiece = try ChangePiece.decode(file, keys: keys)
            let named = ChangeName(
                series: piece.position.series, piece: piece.isHead ? nil : piece.position.piece)
            return named == name ? .success(piece) : .failure(unusable(name, .damaged))
        } catch {
            return .failure(unusable(name, error as? UnusableFile.Fault ?? .damaged))
        }
    }

    /// Reads pieces side by side, because each takes a round trip to a bucket.
    func read(_ names: [ChangeName]) async throws -> [Result<ChangePiece, UnusableFile>] {
        var results: [Result<ChangePiece, UnusableFile>] = []
        for task in names.map({ name in Task { try await read(name) } }) { results.append(try await task.value) }
        return results
    }

    func unusable(_ name: ChangeName, _ fault: UnusableFile.Fault) -> UnusableFile {
        UnusableFile(path: "\(target)/\(name)", fault: fault)
    }
}
