import RoostConnection
import RoostCore

/// What a client knows about its transfers only while it runs. The database has the rest.
struct FileState {
    typealias Transfer = RoostClient.Transfer

    var running: [Transfer.ID: (task: Task<Void, Never>, percent: Int)] = [:]
    /// Whether the client has connected, and has not stopped since.
    var isActive = false
    var isPaused = false
    /// Tells the nodes which files this account no longer needs.
    var releasing: Task<Void, Never>?
    /// Waits for the next attempt of the uploads for which the nodes had no room.
    var retrying: Task<Void, Never>?
    /// Asks whether the devices that were asked for files can still answer.
    var watching: Task<Void, Never>?
    /// The folders among the copies in which `FileExposure` reads a file.
    var inspected: Set<String> = []
    let keeper: FileKeeper = FileKeeper()
    let supplying: Lane = Lane()
    /// Takes the history of another device.
    let taking: Lane = Lane()
    /// Gives this one's.
    let giving: Lane = Lane()
    /// The latest transfers that have ended, for callers who begin to wait only afterwards.
    private var ended: [Transfer] = []
    /// How often a transfer has waited for the repair of its file.
    private var repairWaits: [Transfer.ID: Int] = [:]

    static let downloadsMax = 4
    static let failurePause: TimeSpan = .seconds(10)
    /// Each attempt loads the whole file, and some copies are never repaired.
    private static let repairWaitsMax = 3

    var runningUploads: Set<Int> {
        Set(running.keys.compactMap { if case .upload(let number) = $0 { number } else { nil } })
    }
    var mayDownload: Bool { running.count - runningUploads.count < Self.downloadsMax }

    func lastState(of id: Transfer.ID) -> Transfer.State? { ended.last { $0.id == id }?.state }

    /// Whether a transfer is tried again after this failure.
    mutating func continues(_ id: Transfer.ID, after failure: TransferFailure) -> Bool {
        if case .interrupted = failure { return true }
        guard failure.isWrongCopy, repairWaits[id, default: 0] < Self.repairWaitsMax else { return false }
        repairWaits[id, default: 0] += 1
        return true
    }

    mutating func end(_ transfer: Transfer) {
        repairWaits[transfer.id] = nil
        running[transfer.id]?.task.cancel()
        ended = ended.suffix(2 * FileExchange.waitingMax) + [transfer]
    }

    /// Each task removes itself when it has stopped.
    func stopTasks() {
        for transfer in running.values { transfer.task.cancel() }
        for lane in [keeper.lane, supplying, taking, giving] { lane.stop() }
    }
}
