/// A watched move: its latest progress and its speed.
public struct MoveView: Equatable, Sendable {
    /// The latest progress; `nil` before the first.
    public private(set) var progress: MoveProgress?
    private var meter = RateMeter()
    private var byteMeter = RateMeter()

    /// Creates a view without progress.
    public init() {}

    /// Records the progress that a node reported.
    public mutating func note(_ progress: MoveProgress, atSeconds seconds: Double) {
        if let before = self.progress, before.planned != progress.planned || before.isPaused != progress.isPaused {
            meter = RateMeter()
            byteMeter = RateMeter()
        }
        self.progress = progress
        meter.note(Double(progress.done), atSeconds: seconds)
        byteMeter.note(Double(progress.nodes.reduce(0) { $0 + $1.bytesPulled }), atSeconds: seconds)
    }

    /// Copies that arrive per second.
    public var copiesPerSecond: Double? { meter.perSecond }

    /// Bytes per second that all nodes receive together.
    public var bytesPerSecond: Double? { byteMeter.perSecond }

    /// The estimated time until all copies have arrived; `nil` if unknown.
    public var secondsLeft: Double? {
        guard let progress, !progress.isPaused else { return nil }
        return meter.seconds(for: Double(progress.left))
    }

    /// The progress in one line. It starts with a bar of `barWidth` columns, or none for 0.
    public func line(barWidth: Int = 0) -> String {
        guard let progress else { return "waiting for the first report" }
        var text =
            barWidth > 0 ? "\(ProgressBar.text(done: progress.done, of: progress.planned, width: barWidth)) " : ""
        text +=
            "\(progress.done) of \(progress.planned) copies (\(Percentage.text(progress.done, of: progress.planned)))"
        guard !progress.isPaused else { return text + ", paused" }
        // The time left comes first: a narrow terminal cuts off the end.
        if let secondsLeft, let left = TimeLeft.text(seconds: secondsLeft) { text += ", \(left) left" }
        if let copiesPerSecond { text += ", \(MoveView.rate(copiesPerSecond))" }
        if let bytesPerSecond, bytesPerSecond >= 1 { text += ", \(ByteCount.rate(bytesPerSecond))" }
        if progress.moving > 0 { text += ", \(progress.moving) on their way" }
        if progress.bytesPerSecondMax > 0 {
            text += ", limited to \(ByteCount.rate(Double(progress.bytesPerSecondMax))) per node"
        }
        return text
    }

    private static func rate(_ perSecond: Double) -> String {
        guard perSecond > 0 else { return "0 copies/s" }
        let tenths = Int((min(perSecond, 1e6) * 10).rounded())
        return tenths >= 1 ? "\(tenths / 10).\(tenths % 10) copies/s" : "less than 0.1 copies/s"
    }
}
