import RoostConnection

/// What a client knows about its transfers only while it runs. The database has the rest.
struct FileState {
    typealias Transfer = RoostClient.Transfer

    var running: [Transfer.ID: (task: Task<Void, Never>, percent: Int)] = [:]
    /// Whether the client has connected, and has not stopped since.
    var isActive = false
    var isPaused = false
    /// The latest transfers that have ended, for callers who begin to wait only afterwards.
    private var ended: [Transfer] = []

    static let downloadsMax = 4

    var isUploading: Bool { running.keys.contains { if case .upload = $0 { true } else { false } } }
    var mayDownload: Bool { running.count - (isUploading ? 1 : 0) < Self.downloadsMax }

    func lastState(of id: Transfer.ID) -> Transfer.State? { ended.last { $0.id == id }?.state }

    mutating func end(_ transfer: Transfer) {
        running[transfer.id]?.task.cancel()
        ended = ended.suffix(2 * FileExchange.waitingMax) + [transfer]
    }

    /// Each task removes itself when it has stopped.
    func stopTasks() {
        for transfer in running.values { transfer.task.cancel() }
    }
}
