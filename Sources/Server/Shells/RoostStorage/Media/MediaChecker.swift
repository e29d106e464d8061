import RoostCore
import RoostFiles
import RoostMedia
import Synchronization

/// Reads the stored files again, to find damage while other copies exist. It repairs only records and their list.
public struct MediaChecker: Sendable {
    private static let firstDelay = TimeSpan.seconds(3)
    private static let interval = TimeSpan.days(1)
    /// After a pass that could not read everything.
    private static let retryPause = TimeSpan.seconds(300)
    private static let glancePause = TimeSpan.seconds(1)
    private static let foldersInGlance: Int = 32

    private let store: MediaStore
    private let checkObject: @Sendable (MediaListing) async -> Void

    /// Creates a checker. It calls `checkObject` for each file whose bytes should be in an object store.
    public init(_ store: MediaStore, checkObject: @escaping @Sendable (MediaListing) async -> Void) {
        (self.store, self.checkObject) = (store, checkObject)
    }

    /// Runs until the task is cancelled. Call it after the first survey.
    public func run() async {
        await withTaskGroup(of: Void.self) { tasks in
            tasks.addTask { await watch() }
            var pause: TimeSpan = Self.firstDelay
            while await Task.rest(for: .nanoseconds(pause.nanoseconds)) {
                let start: Instant = MonotonicClock.now
                pause = await pass() ? (start + Self.interval).since(MonotonicClock.now) : Self.retryPause
            }
        }
    }

    /// Reads all files. Returns whether that has worked.
    public func pass() async -> Bool {
        let shelf: MediaShelf = store.shelf
        var pace = CheckPace.slow
        var isComplete: Bool = true
        await store.step(on: store.checker, at: &pace) { () throws(MediaRefusal) in shelf.healList(isCheck: true) }
        for start in stride(from: 0, to: FileIndex.places.count, by: 16) {
            for entry in store.withIndex({ $0.files(in: start..<start + 16) }) {
                if await !check(entry.file, at: &pace) { isComplete = false }
            }
        }
        for folder in 0..<256 {
            let unknown: [FileID]? = await store.step(on: store.checker, at: &pace) { () throws(MediaRefusal) in
                try shelf.listing(folder).filter { file in shelf.withIndex { $0[file] == nil } }
            }
            if unknown == nil {
                shelf.noteUnread()
                isComplete = false
            }
            for file in unknown ?? [] {
                if await !check(file, at: &pace) { isComplete = false }
            }
        }
        if isComplete { shelf.noteChecked() }
        return isComplete
    }

    private func check(_ file: FileID, at pace: inout CheckPace) async -> Bool {
        guard case .done(let listing) = await store.examine(file, at: &pace) else {
            store.shelf.noteUnread()
            return false
        }
        if let listing, !listing.hasBytes, store.shelf.filesMove, listing.record.isKept(at: store.shelf.now) {
            await checkObject(listing)
        }
        // An owner with a whole copy of a lost file may have come back.
        store.withFaults { $0.retry(file) }
        return true
    }

    /// Finds what should not wait for the next pass: removed files, and wrong bytes that readers have got.
    private func watch() async {
        let shelf: MediaShelf = store.shelf
        var pace = CheckPace.slow
        var first: Int = 0
        while await Task.rest(for: .nanoseconds(Self.glancePause.nanoseconds)) {
            let end: Instant = MonotonicClock.now + Self.glancePause
            while MonotonicClock.now < end, let file = shelf.takeRead() {
                _ = await store.examine(file, at: &pace, fromDisk: false)
            }
            let folders: Range<Int> = first..<first + Self.foldersInGlance
            first = folders.upperBound % 256
            let removed: [FileID]? = await store.step(on: store.checker, at: &pace) { () throws(MediaRefusal) in
                if folders.lowerBound == 0 { shelf.healList(isCheck: false) }
                return try shelf.removedFiles(in: folders)
            }
            await store.inspect(removed ?? [])
        }
    }
}
