import NIOCore
import RoostAPI
import RoostCore
import RoostFiles
import RoostMedia
import RoostRing

/// Asks the other regions before a copy of their file is read, because this one may have missed its deletion.
actor CopyCheck {
    /// Readers share one check for this time.
    private static let interval: Duration = .seconds(5)
    /// A copy is served during a cut too, so readers wait only this long. The check then goes on alone.
    private static let patience: Duration = .seconds(1)
    private static let pollInterval: Duration = .milliseconds(10)
    private static let filesMax: Int = 4096

    private let abroad: ForeignFiles
    private var begun: [FileID: ContinuousClock.Instant] = [:]
    private var running: Set<FileID> = []

    init(abroad: ForeignFiles) { self.abroad = abroad }

    /// The result of a request to the owners here. If it finds a copy, it is repeated after the check.
    nonisolated func result(of request: MediaRequest, ask: () async -> CallResult<MediaReply>) async throws
        -> CallResult<MediaReply>
    {
        let found: CallResult<MediaReply> = await ask()
        guard case .find(let file) = request, case .file(let record) = found.accepted.first?.answer.answer,
            record.isCopy
        else { return found }
        try await run(for: file, record)
        return await ask()
    }

    /// Returns when the owners here know the deletions that the other regions have, or when these are slow.
    private func run(for file: FileID, _ record: StoredFile) async throws {
        let isDue: Bool = begun[file].map { .now >= $0 + Self.interval } ?? true
        if isDue, running.count < Self.filesMax, running.insert(file).inserted {
            if begun.count >= Self.filesMax { begun = begun.filter { running.contains($0.key) } }
            begun[file] = .now
            _ = Task {
                defer { running.remove(file) }
                try await takeDeletions(of: file, into: record)
            }
        }
        while running.contains(file), let start = begun[file], .now < start + Self.patience {
            try await Task.sleep(for: Self.pollInterval)
        }
    }

    private func takeDeletions(of file: FileID, into record: StoredFile) async throws {
        for await case (_, .success(let bytes)) in abroad.askAll(.describe(file)) where !bytes.isEmpty {
            let ended: StoredFile = record.withDeletions(of: try StoredFile(decoding: bytes))
            guard ended != record else { continue }
            _ = await abroad.local.ask(
                .copy(file, ended), body: ByteBuffer(), goal: .answers(grace: .seconds(2)), without: [],
                timeout: MediaKeeper.timeout)
        }
    }
}

extension StoredFile {
    /// Ends the holds that another record has deleted since. A whole merge would let a copy stay as long as that one.
    fileprivate func withDeletions(of other: StoredFile) -> StoredFile {
        var record: StoredFile = self
        for hold in other.holds where hold.isDeleted {
            if holds.contains(where: { $0.account == hold.account && !$0.isDeleted }) { record.merge(hold) }
        }
        return record
    }
}
