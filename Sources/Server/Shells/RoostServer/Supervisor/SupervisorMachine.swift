/// Decides what a node tells its supervisor, in the protocol of `sd_notify(3)`.
public struct SupervisorMachine: Sendable {
    /// A part of a process's life.
    public enum Phase: Equatable, Sendable {
        /// The node reads its data directory.
        case starting(recordsReplayed: Int)
        /// The node listens on its ports. It may still wait for a ring or for other nodes.
        case running
        /// The node sends its clients away.
        case stopping
    }

    /// A node's state at one moment.
    public struct Condition: Sendable {
        let phase: Phase
        let obstacles: [String]
        let isStuck: Bool

        /// Makes a condition. `obstacles` keep the node from serving clients; `isStuck` refers to any event loop.
        public init(phase: Phase, obstacles: [String] = [], isStuck: Bool = false) {
            self.phase = phase
            self.obstacles = obstacles
            self.isStuck = isStuck
        }
    }

    /// How long a start may continue after its last progress.
    private static let extensionMicroseconds = 120_000_000

    private let hasWatchdog: Bool
    private var phase: Phase?
    private var status: String?

    /// Makes a machine. `hasWatchdog` says whether the supervisor expects heartbeats.
    public init(hasWatchdog: Bool) {
        self.hasWatchdog = hasWatchdog
    }

    /// The lines to send now: what has changed, and a heartbeat if all event loops work.
    public mutating func lines(for condition: Condition) -> [String] {
        var lines: [String] = []
        if condition.phase != phase {
            switch condition.phase {
            case .starting: lines.append("EXTEND_TIMEOUT_USEC=\(SupervisorMachine.extensionMicroseconds)")
            case .running: lines.append("READY=1")
            case .stopping: lines.append("STOPPING=1")
            }
        }
        let text = condition.obstacles.isEmpty ? "serving" : condition.obstacles.joined(separator: "; ")
        if text != status { lines.append("STATUS=\(text)") }
        if hasWatchdog, !condition.isStuck { lines.append("WATCHDOG=1") }
        phase = condition.phase
        status = text
        return lines
    }
}
