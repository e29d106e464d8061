import Foundation
import Logging
import Metrics
import RoostCore
import RoostOverview
import RoostServerCore
import RoostStorage
import Synchronization

/// This node's copy of the record of losses. It has a file of its own, because the log is what gets damaged. Safe on
/// any thread. Reading it never waits for the disk.
final class LossLedger: Sendable {
    private struct State {
        var book = LossBook()
        /// What the disk has; `nil` if that is not known.
        var saved: LossBook? = LossBook()
        /// The last loss of owners in this run, with the lists that the book drops.
        var ofOwners: Loss?
        /// What has failed since the last success. Each is logged once, because it is tried again and again.
        var failures: Set<String> = []
    }

    private enum Outcome {
        case done, noSpace, failed
    }

    private static let fileName: String = "losses"
    /// Reports of lost owners within this time belong to one command.
    private static let commandSpan = TimeSpan.seconds(600)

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
    init(directory: DataDirectory, node: String, logger: Logger) throws {
        (self.directory, self.node, self.logger) = (directory, node, logger)
        kept = KeptFiles(dataPath: directory.path)
        var stored = LossBook()
        var keys: Set<String> = []
        attempt("list the folder damaged") { keys = try kept.keys() }
        do {
            if let bytes = try directory.read(Self.fileName) {
                stored = try JSONDecoder().decode(LossBook.self, from: Data(bytes))
            }
        } catch StorageError.controlFileDamaged(_), is DecodingError {
            logger.error("both copies of the record of losses are damaged: see roost losses")
            if keys.isEmpty { keys = [Self.newKey()] }
        }
        state.withLock { ($0.book, $0.saved) = (stored, keys == Set(stored.open.map(\.key)) ? stored : nil) }
        // These have the lowest version, so the real entry wins, from the file or from another node.
        edit { book in for key in keys { book.take(newLoss(Loss.lostRecord, key: key)) } }
    }

    var book: LossBook { state.withLock { $0.book } }

    /// Yields after the book has changed. It can have one reader.
    var changes: AsyncStream<Void> { signal.stream }

    /// Records a loss, and keeps its segments and `paths`, so that the caller may delete its own. Blocks until that is
    /// on disk. If the disk refuses, the loss shows all the same, and ``save()`` tries again to store it.
    /// - Returns: false if the disk had no space for all of that. The call can be repeated.
    @discardableResult
    func record(_ loss: DataLoss, keeping paths: [String] = []) -> Bool {
        guard !loss.isEmpty else { return true }
        guard loss.cause != .lostOwners else {
            recordAccepted(loss)
            return true
        }
        let before: LossBook.Versions = book.versions
        let entry: Loss = edit { $0.record(LostData(loss), in: newLoss(loss.cause.rawValue)) }
        if before[entry.key] == nil {
            logger.error("data is lost: see roost losses", metadata: ["so-far": "\(entry.summary)"])
        }
        var all: [String] = paths
        var isOpen: Bool { book.open.contains { $0.key == entry.key } }
        var outcomes: [Outcome] = disk.sync {
            var outcomes: [Outcome] = [write()]
            guard isOpen else { return outcomes }
            outcomes.append(attempt("mark the loss in the folder damaged") { try kept.mark(entry.key) })
            attempt("find the damaged segments") { all += try kept.paths(ofSegments: loss.segments) }
            return outcomes
        }
        // One turn for each file: media may need long copies, and all writes wait while the log records a loss.
        for path in all {
            disk.sync {
                guard isOpen else { return }
                outcomes.append(attempt("keep a damaged file") { try kept.keep(path, for: entry.key) })
            }
        }
        return !outcomes.contains(.noSpace)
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
    func save() async -> Bool {
        if state.withLock({ $0.book == $0.saved }) { return true }
        return await withCheckedContinuation { waiter in
            disk.async { waiter.resume(returning: self.write() == .done) }
        }
    }

    private func recordAccepted(_ loss: DataLoss) {
        let new: Loss = newLoss(loss.cause.rawValue)
        var entry: Loss = state.withLock { state in
            var entry: Loss = new
            if let last = state.ofOwners, new.foundAtMs.since(last.foundAtMs) < Self.commandSpan { entry = last }
            entry.add(LostData(loss), at: new.foundAtMs)
            state.ofOwners = entry
            return entry
        }
        entry.accept(at: new.foundAtMs)
        // Nobody waits for history, so the next ``save()`` stores it.
        edit { $0.take(entry) }
    }

    /// Runs on `disk`.
    private func write() -> Outcome {
        let (book, saved): (LossBook, LossBook?) = state.withLock { ($0.book, $0.saved) }
        guard book != saved else { return .done }
        // First, because it frees space for the record. Its failure must not keep a new loss from the disk.
        let deletion = Result { try kept.delete(book.accepted.map(\.key)) }
        return attempt("store the record of losses") {
            try directory.write(Self.fileName, Array(try JSONEncoder().encode(book)))
            try deletion.get()
            for loss in book.open { try kept.mark(loss.key) }
            state.withLock { $0.saved = book }
        }
    }

    @discardableResult
    private func attempt(_ what: String, _ work: () throws -> Void) -> Outcome {
        do {
            try work()
            state.withLock { _ = $0.failures.remove(what) }
            return .done
        } catch {
            if state.withLock({ $0.failures.insert(what).inserted }) {
                logger.error("cannot \(what): check the disk", metadata: ["error": "\(error)"])
            }
            guard case StorageError.noSpace = error else { return .failed }
            return .noSpace
        }
    }

    private func newLoss(_ cause: String, key: String = LossLedger.newKey()) -> Loss {
        Loss(key: key, cause: cause, node: node, nodeID: directory.nodeID.description, at: Clock.wallTime)
    }

    private static func newKey() -> String {
        String(hexadecimal(SystemRandomNumberGenerator.seed()).prefix(8))
    }
}

extension LostData {
    fileprivate init(_ loss: DataLoss) {
        self.init()
        (accounts, unknownSlots, files) = (loss.accounts.map(\.text), loss.unknownSlots.map(\.index), loss.files)
        messages = loss.messages.map { Messages(sender: $0.sender.text, recipient: $0.recipient.text, count: $0.count) }
    }
}
