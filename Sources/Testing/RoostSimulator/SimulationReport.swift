/// The result of a run.
public struct SimulationReport: Equatable, Sendable {
    /// The seed.
    public var seed: UInt64
    /// The name of the scenario, if there was one.
    public var scenario: String?
    /// The shape of the run.
    public var options: SimulationOptions
    /// The number of events.
    public var events: Int
    /// The hash of all events, in order.
    public var traceHash: UInt64
    /// Messages that were reported as `sent`.
    public var sent: Int
    /// Messages that a person received for the first time.
    public var delivered: Int
    /// Messages that a person received again.
    public var repeated: Int
    /// Messages and events with a place in a group's sequence.
    public var ordered: Int
    /// Messages that were `sent` but only on lost disks, when operators accepted the loss of two of three.
    public var lost: Int
    /// How often a disk has damaged a log.
    public var injuries: Int
    /// How often a node has reported that damage took a last copy.
    public var lossReports: Int
    /// Starts and processes that ended because of an outdated or copied data directory.
    public var refused: Int
    /// Messages about presence and typing between nodes.
    public var presenceMessages: Int
    /// How often a node has read an idle account back into memory.
    public var loads: Int
    /// How often an account has left a node's memory.
    public var evictions: Int
    /// Whether the first region's ring has ever had islands.
    public var wasDivided: Bool
    /// How often a user has moved to another region.
    public var moves: Int
    /// The clients that completed drains have sent away.
    public var drained: Int
    /// The violated rules; empty for a good run.
    public var violations: [Violation]
}
