/// How far a stage of the work is.
public struct BackupProgress: Encodable, Sendable {
    /// A stage of a backup, a check or a restore.
    public enum Stage: String, Encodable, Sendable {
        /// Packs are read and checked. It counts packs.
        case verifying
        /// The cluster is read. It counts slots.
        case saving
        /// Accounts and files are written into the cluster. It counts bytes.
        case restoring
    }

    /// The stage.
    public let stage: Stage
    /// The work that is done.
    public let done: Int
    /// All work of the stage.
    public let total: Int
    /// The bytes that the stage has moved.
    public let bytes: Int
}

/// Learns what a run does.
public protocol BackupObserver: Sendable {
    /// Called often.
    func show(_ progress: BackupProgress)
    /// Something is wrong, but the run goes on.
    func warn(_ text: String)
    /// Like ``warn(_:)``, for what the cluster's status need not show afterwards.
    func remark(_ text: String)
}

extension BackupObserver {
    /// A failure here must not hide the outcome of the run.
    func tidy(_ work: () async throws -> Void) async {
        do {
            try await work()
        } catch {
            warn("Files that are no longer needed stay until the next backup: \(error)")
        }
    }
}
