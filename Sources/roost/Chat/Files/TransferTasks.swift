import RoostConnection
import RoostOperator
import Synchronization

/// A step of a transfer. The number is that of a ``NumberedFile``.
enum TransferEvent: Sendable {
    /// The upload has a key, and perhaps a path on the nodes.
    case uploading(FileUpload)
    case uploaded
    case uploadFailed(TransferFailure)
    case loaded(Int, path: String)
    case loadFailed(Int, TransferFailure)
    /// A transfer has reached another percent.
    case progress

    var isProgress: Bool { if case .progress = self { true } else { false } }
}

/// Runs transfers, each in a task of its own: at most one upload, and a few downloads.
final class TransferTasks {
    private let events: AsyncStream<ChatEvent>.Continuation
    private var uploading: (task: Task<Void, Never>, meter: ProgressMeter)?
    private var loading: [Int: (task: Task<Void, Never>, meter: ProgressMeter)] = [:]

    private static let loadingMax = 4

    init(events: AsyncStream<ChatEvent>.Continuation) {
        self.events = events
    }

    var isRunning: Bool { isUploading || !loading.isEmpty }
    var isUploading: Bool { uploading != nil }

    /// The progress of one transfer; empty if none is running.
    var text: String {
        uploading?.meter.text ?? loading.min { $0.key < $1.key }?.value.meter.text ?? ""
    }

    func upload(_ file: OutgoingFile, by transfers: FileTransfers) {
        let meter = ProgressMeter(name: file.name, events: events)
        let task = Task { [events] in
            do throws(TransferFailure) {
                var upload = file.upload
                if upload == nil {
                    let voice = file.purpose == .voiceMessage ? try await transfers.voice(file.path) : nil
                    upload = try await transfers.prepare(
                        file.path, name: file.name, mediaType: FileText.mediaType(of: file.name), voice: voice,
                        limits: try await transfers.limits())
                }
                guard let upload else { return }
                events.yield(.transfer(.uploading(upload)))
                try await transfers.send(upload, days: file.days) {
                    events.yield(.transfer(.uploading($0)))
                } progress: {
                    meter.moved($0)
                }
                events.yield(.transfer(.uploaded))
            } catch {
                events.yield(.transfer(.uploadFailed(error)))
            }
        }
        uploading = (task, meter)
    }

    /// Loads a file, unless it is being loaded or too many others are.
    func load(_ file: NumberedFile, to place: SavePlace, by transfers: FileTransfers) {
        guard loading[file.number] == nil, loading.count < TransferTasks.loadingMax else { return }
        let meter = ProgressMeter(name: FileText.name(file.reference), events: events)
        let task = Task { [events] in
            do throws(TransferFailure) {
                let path = try await transfers.load(file.reference, to: place) { meter.moved($0) }
                events.yield(.transfer(.loaded(file.number, path: path)))
            } catch {
                events.yield(.transfer(.loadFailed(file.number, error)))
            }
        }
        loading[file.number] = (task, meter)
    }

    func uploadEnded() { uploading = nil }
    func loadEnded(_ number: Int) { loading[number] = nil }

    /// Stops all transfers. Each ends with ``TransferFailure/paused``.
    func stop() {
        uploading?.task.cancel()
        for load in loading.values { load.task.cancel() }
    }
}

/// Reports the progress of one transfer in steps of a percent.
private final class ProgressMeter: Sendable {
    private let name: String
    private let events: AsyncStream<ChatEvent>.Continuation
    private let percent = Mutex(0)

    init(name: String, events: AsyncStream<ChatEvent>.Continuation) {
        self.name = name
        self.events = events
    }

    var text: String {
        let percent = percent.withLock { $0 }
        return "\(name) \(ProgressBar.text(done: percent, of: 100, width: 10)) \(percent) %"
    }

    func moved(_ progress: FileTransfers.Progress) {
        let reached = progress.total > 0 ? progress.done * 100 / progress.total : 100
        let isNew = percent.withLock { percent in
            defer { percent = reached }
            return percent != reached
        }
        if isNew { events.yield(.transfer(.progress)) }
    }
}
