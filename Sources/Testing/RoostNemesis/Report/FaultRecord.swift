/// One strike of a nemesis, and its effect on the senders.
package struct FaultRecord: Codable, Equatable, Sendable {
    /// The nemesis.
    package var nemesis: String
    /// The details of the fault.
    package var detail: String
    /// Seconds from the beginning of the run.
    package var atSeconds: Double
    /// The time right before the strike.
    package var before: WorkloadReading
    /// The time from the injection of the fault to its repair.
    package var during: WorkloadReading
    /// The time from the repair until every sender has made progress.
    package var after: WorkloadReading
    /// Seconds from the repair until every sender had got a `sent`.
    package var resumedAfterSeconds: Double
}
