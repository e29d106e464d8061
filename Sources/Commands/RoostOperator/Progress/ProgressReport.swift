/// A move's progress as JSON, with the rates that the watching command measured.
public struct ProgressReport: Codable, Equatable, Sendable {
    /// The epoch of the current ring.
    public var epoch: UInt64
    /// All copies that the change moves.
    public var planned: Int
    /// Copies that have arrived.
    public var done: Int
    /// Copies that have not arrived.
    public var left: Int
    /// Copies that are on their way now.
    public var moving: Int
    /// Whether an operator has paused the move.
    public var isPaused: Bool
    /// Copies that arrive per second, over the last 30 seconds.
    public var copiesPerSecond: Double?
    /// Bytes per second that all nodes receive together.
    public var bytesPerSecond: Double?
    /// Estimated seconds until all copies have arrived.
    public var secondsLeft: Double?

    /// Creates a report; `nil` if the view has no progress yet.
    public init?(_ view: MoveView) {
        guard let progress = view.progress else { return nil }
        epoch = progress.epoch
        planned = progress.planned
        done = progress.done
        left = progress.left
        moving = progress.moving
        isPaused = progress.isPaused
        copiesPerSecond = view.copiesPerSecond
        bytesPerSecond = view.bytesPerSecond
        secondsLeft = view.secondsLeft
    }
}
