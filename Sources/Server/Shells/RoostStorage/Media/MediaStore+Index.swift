import RoostFiles
import RoostMedia
import Synchronization

/// The index of the files. These calls wait while a thread's queue is full, and find nothing once their task is
/// cancelled.
extension MediaStore {
    /// The records that one job reads. Uploads wait for the same threads.
    private static let recordsInJob = 16

    /// Reads the index. Keep `body` short: changes of files wait for it.
    public func withIndex<Result: Sendable>(_ body: (FileIndex) -> Result) -> Result { shelf.withIndex(body) }

    /// Reads all records into the index: at the first call, and if a read has failed or a file has vanished since.
    public func survey() async {
        guard shelf.needsSurvey.exchange(false, ordering: .relaxed) else { return }
        // No folder lists the files that have vanished.
        for start in stride(from: 0, to: FileIndex.places.count, by: 16) {
            await inspect(withIndex { $0.files(in: start..<start + 16) }.map(\.file))
        }
        for folder in 0..<256 {
            let listed: [FileID]? = await files(inFolder: folder)
            if listed == nil { shelf.doubtIndex() }
            await inspect(
                (listed ?? shelf.list?.listing(folder) ?? []).filter { file in withIndex { $0[file] == nil } })
        }
        guard !Task.isCancelled else { return }
        var pace = CheckPace.brisk
        await step(on: checker, at: &pace) { [shelf] () throws(MediaRefusal) in shelf.trustCopies() }
        shelf.isIndexed.store(true, ordering: .releasing)
    }

    /// The files in one of the 256 folders; `nil` if it cannot be read.
    public func files(inFolder index: Int) async -> [FileID]? {
        await checker.resultWhenFree { try $0.shelf.listing(index) }
    }

    /// Reads the record of a file, and corrects the index. Returns `nil` if there is none that can be read.
    public func listing(of file: FileID) async -> MediaListing? {
        await writer(of: file).resultWhenFree { $0.inspect(file) }
    }

    func inspect(_ files: [FileID]) async {
        for thread in writers {
            let own: [FileID] = files.filter { writer(of: $0) === thread }
            for start in stride(from: 0, to: own.count, by: MediaStore.recordsInJob) {
                let portion = Array(own[start...].prefix(MediaStore.recordsInJob))
                _ = await thread.resultWhenFree { writer in portion.map { writer.inspect($0) } }
            }
        }
    }
}
