/// The result of a command that changes the ring, as JSON.
public struct ChangeReport: Codable, Equatable, Sendable {
    /// The possible outcomes.
    public enum Outcome: String, Codable, Equatable, Sendable {
        /// The change is complete.
        case done
        /// Another change aborted it.
        case calledOff
        /// The change is decided and data moves, but the command does not watch it.
        case detached
    }

    /// The outcome.
    public var outcome: Outcome
    /// The epoch of the ring that contains the change.
    public var epoch: UInt64

    /// Creates a report.
    public init(_ outcome: Outcome, epoch: UInt64) {
        self.outcome = outcome
        self.epoch = epoch
    }
}
