import RoostControl
import RoostCore

/// How far the drain of a node is: the answer of `/admin/v1/drain` and `/admin/v1/undrain`.
public struct DrainReport: Codable, Equatable, Sendable {
    /// The node's name.
    public let node: String
    /// `notice`, `closing` or `drained`. Without a drain it is `open`, and all numbers are 0.
    public let phase: String
    /// The clients that are still connected.
    public let clients: Int
    /// The clients that the drain has sent away.
    public let dismissed: Int
    /// The seconds until the drain is complete.
    public let leftS: Int

    /// Whether there is no drain.
    public var isOpen: Bool { phase == DrainMachine.Phase.open.rawValue }
    /// Whether the node still waits for load balancers.
    public var givesNotice: Bool { phase == DrainMachine.Phase.notice.rawValue }
    /// Whether the last client has gone.
    public var isComplete: Bool { phase == DrainMachine.Phase.drained.rawValue }

    package init(node: String, _ machine: DrainMachine, now: Instant) {
        self.node = node
        phase = machine.phase.rawValue
        clients = machine.clients
        dismissed = machine.dismissed
        leftS = Int((Double(machine.timeLeft(now: now).nanoseconds) / 1e9).rounded(.up))
    }
}
