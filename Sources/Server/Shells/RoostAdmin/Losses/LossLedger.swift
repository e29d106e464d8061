import Foundation
import Glibc
import Logging
import Metrics
import RoostCore
import RoostOverview
import RoostServerCore
import RoostStorage
import RoostTransport
import Synchronization

/// This node's copy of the record of losses. It has a file of its own, because the log is what gets damaged. Safe on
/// any thread. Reading it never waits for the disk.
package final class LossLedger: Sendable {
    /// A loss that is in the book, and what must be on disk before its finder may delete its own files.
    package struct Report: Sendable {
        fileprivate let key: String
        fileprivate let segments: Set<UInt32>
        fileprivate let paths: [String]
    }

    private struct State {
        var book = LossBook()
        /// What the file has; `nil` if that is not known.
        var saved: LossBook?
        /// The book to which the folder `damaged` fits; `nil` if that is not known.
        var tidied: LossBook?
        /// What has failed since its last success. Each is logged once, because it is tried again and again.
        var failures: [Job: StorageError] = [:]
    }

    private enum Job: Hashable {
        case record, folder
        case keeping(key: String)

        var text: String {
            switch self {
            case .record: "store the record of losses"
            case .folder: "update the folder damaged"
            case .keeping: "keep a damaged file"
            }
        }
    }

    private static let fileName: String = "losses"

    private let directory: DataDirectory
    private let node: String
    private let logger: Logger
    private let kept: KeptFiles
    private let state = Mutex(State())
    private let disk = DispatchQueue(label: "roost.losses")
    private let gauge = Gauge(label: "roost_losses")
    private let signal = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

    /// Reads the record. It writes nothing, because the start may still be refused. It throws for a record that may be
    /// whole but cannot be opened, which must not be overwritten.
    package init(directory: DataDirectory, node: String, logger: Logger) throws {
        (self.directory, self.node, self.logger) = (directory, node, logger)
        kept = KeptFiles(dataPath: directory.path)
        var stored = LossBook()
        var isWhole: Bool = true
        var keys: Set<String> = []
        let failure: StorageError? = attempt(.folder) { keys = try kept.keys() }
        do {
            if let bytes = try directory.read(Self.fileName) {
                stored = try JSONDecoder().decode(LossBook.self, from: Data(bytes))
            }
        } catch StorageError.controlFileDamaged(_), is DecodingError {
            logger.error("both copies of the record of losses are damaged: see roost losses")
            isWhole = false
            if keys.isEmpty { keys = [Self.newKey()] }
        }
        let isTidy: Bool = failure == nil && keys == Set(stored.open.map(\.key))
        state.withLock { ($0.book, $0.saved, $0.tidied) = (stored, isWhole ? stored : nil, isTidy ? stored : nil) }
        // These have the lowest version, so the real entry wins, from the file or from another node.
        edit { book in for key in keys { book.take(newLoss(Loss.lostRecord, key: key)) } }
    }

    package var book: LossBook { state.withLock { $0.book } }

    /// Yields after the book has changed. It can have one reader.
    var changes: AsyncStream<Void> { signal.stream }

    /// Why the record or the damaged files of an open loss are not on disk, if that has failed.
    var failure: String? {
        state.withLock { state in
            let jobs: [Job] = [.record] + state.book.open.map { Job.keeping(key: $0.key) } + [.folder]
            return jobs.compactMap { job in state.failures[job].map { "cannot \(job.text) (\($0))" } }.first
        }
    }

    /// Puts a loss into the book, where it shows at once. It does not wait for the disk.
    /// - Returns: what to pass to ``store(_:)``; `nil` if nothing is lost.
    package func note(_ loss: DataLoss, keeping paths: [String] = []) -> Report? {
        guard !loss.isEmpty else { return nil }
        let before: LossBook.Versions = book.versions
        let isOfRing: Bool = loss.cause == .lostOwners && !loss.unknownSlots.isEmpty
        let source: Set<UInt32>? = isOfRing ? nil : loss.segments
        let entry: Loss = edit { $0.record(LostData(loss), from: source, in: newLoss(loss.cause.rawValue)) }
        if before[entry.key] == nil {
            logger.error("data is lost: see roost losses", metadata: ["so-far": "\(entry.summary)"])
        }
        return Report(key: entry.key, segments: loss.segments, paths: paths)
    }

    /// Stores the book, and keeps the report's files while its loss is open. It blocks, and can be repeated. Reports
    /// that were noted together share one write.
    /// - Returns: `nil` if all of that is on disk.
    package func store(_ report: Report) -> StorageError? {
        if let failure = disk.sync(execute: writeRecord) { return failure }
        return attempt(.keeping(key: report.key)) {
            var isOpen: Bool { book.open.contains { $0.key == report.key } }
            guard isOpen else { return }
            try disk.sync { if isOpen { try kept.mark(report.key) } }
            // One turn for each file: media may need long copies, and all writes wait while the log stores a loss.
            for path in try report.paths + kept.paths(ofSegments: report.segments) {
                guard try !disk.sync(execute: { try !isOpen || kept.keep(path, for: report.key) }) else { continue }
                logger.warning(
                    "a damaged file is not kept: its copy would leave less than a fifth of the disk free",
                    metadata: ["path": "\(path)"])
            }
        }
    }

    /// Accepts losses that no operator has seen. If they may have undone changes, that doubt stays open.
    func reduceToDoubt(_ ids: [String]) {
        edit { book in
            guard book.accept(ids, at: WallClock.now).contains(where: \.mayUndoChanges) else { return }
            book.record(LostData(), from: nil, in: newLoss(Loss.uncheckedChanges))
        }
    }

    /// Changes the book in memory.
    @discardableResult
    func edit<Value: Sendable>(_ change: (inout LossBook) -> Value) -> Value {
        state.withLock { state in
            let before: LossBook = state.book
            let value: Value = change(&state.book)
            gauge.record(state.book.open.count)
            if state.book != before { signal.continuation.yield() }
            return value
        }
    }

    /// Stores the book if it has changed, and deletes the files of accepted losses. Returns whether that is done.
    @discardableResult
    package func save() async -> Bool {
        if state.withLock({ $0.book == $0.saved && $0.book == $0.tidied }) { return true }
        return await withCheckedContinuation { waiter in
            disk.async { waiter.resume(returning: self.writeAll()) }
        }
    }

    /// Runs on `disk`.
    private func writeAll() -> Bool {
        let book: LossBook = self.book
        // First, because it frees space for the record. Its failure must not keep a new loss from the disk.
        let deletion = Result { try kept.delete(book.accepted.map(\.key)) }
        guard writeRecord() == nil else { return false }
        let failure: StorageError? = attempt(.folder) {
            try deletion.get()
            for loss in book.open { try kept.mark(loss.key) }
        }
        state.withLock { $0.tidied = failure == nil ? book : nil }
        return failure == nil
    }

    /// Runs on `disk`.
    private func writeRecord() -> StorageError? {
        let (book, saved): (LossBook, LossBook?) = state.withLock { ($0.book, $0.saved) }
        guard book != saved else { return nil }
        return attempt(.record) {
            try directory.write(Self.fileName, Array(try JSONEncoder().encode(book)))
            state.withLock { $0.saved = book }
        }
    }

    private func attempt(_ job: Job, _ work: () throws -> Void) -> StorageError? {
        do {
            try work()
            state.withLock { $0.failures[job] = nil }
            return nil
        } catch {
            let failure: StorageError =
                error as? StorageError ?? .system(call: "encode", path: Self.fileName, code: EINVAL)
            if state.withLock({ $0.failures.updateValue(failure, forKey: job) }) == nil {
                logger.error("cannot \(job.text): check the disk", metadata: ["error": "\(error)"])
            }
            return failure
        }
    }

    private func newLoss(_ cause: String, key: String = LossLedger.newKey()) -> Loss {
        Loss(key: key, cause: cause, node: node, nodeID: directory.nodeID.description, at: WallClock.now)
    }

    static func newKey() -> String {
        String(hexadecimal(UInt64.random(in: 0...UInt64.max)).prefix(8))
    }
}

extension LostData {
    fileprivate init(_ loss: DataLoss) {
        self.init()
        (accounts, unknownSlots, files) = (loss.accounts.map(\.text), loss.unknownSlots.map(\.index), loss.files)
        messages = loss.messages.map { Messages(sender: $0.sender.text, recipient: $0.recipient.text, count: $0.count) }
    }
}
