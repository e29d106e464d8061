/// Reads packs again, and compares them with their hashes.
struct PackReading {
    /// What it has found so far, also after an error.
    private(set) var damaged: [FileName: UnusableFile] = [:]
    private(set) var bytes: Int = 0

    private let archive: BackupArchive
    private let observer: any BackupObserver
    private var seen: Set<FileName> = []
    private var pacer: Pacer

    init(_ archive: BackupArchive, observer: any BackupObserver, pacePercent: Int) {
        (self.archive, self.observer, pacer) = (archive, observer, Pacer(percent: pacePercent))
    }

    /// Skips the packs that it has read before, and shows each whole one to `visit`. Throws the errors of the target.
    mutating func read(_ packs: [Pack], visit: (Pack, [UInt8]) async throws -> Void = { _, _ in }) async throws {
        for (done, pack) in packs.enumerated() where seen.insert(pack.name).inserted {
            observer.show(BackupProgress(stage: .verifying, done: done, total: packs.count, bytes: bytes))
            do {
                let file: [UInt8] = try await archive.file(of: pack)
                bytes += file.count
                try await visit(pack, file)
            } catch let file as UnusableFile {
                damaged[pack.name] = file
                observer.warn("\(file) The backups that need it restore only with --partial.")
            }
            try await archive.target.renewLock()
            try await pacer.rest()
        }
    }
}
