import RoostConnection

/// The instructions for one process of `storm`, on its standard input.
struct StormPlan: Codable, Sendable {
    var devices: [Credentials]
    /// The node to which all sockets connect first, and which is killed.
    var first: String
    /// The nodes for the reconnects, used in turn.
    var next: [String]
    /// The longest random delay of the first reconnect.
    var spreadMilliseconds: Int
}

/// The status of a process of `storm`, one line at a time on its standard output.
struct StormMessage: Codable, Sendable {
    /// Sockets that are logged in and drained on the first node.
    var ready = 0
    /// Sockets that were closed by the death of the node.
    var ended = 0
    /// Sockets that are logged in, and drained, on another node.
    var welcomed = 0
    var drained = 0
    /// Attempts to reconnect.
    var attempts = 0
    /// The reasons for failed attempts.
    var failures: [String: Int] = [:]
    /// Messages that arrived after the death of the node.
    var messages = 0
    /// The results, in the last line.
    var outcome: StormOutcome?
}

/// The measurements of a process of `storm`.
struct StormOutcome: Codable, Sendable {
    /// The time from the end of each socket to its login on another node.
    var welcomedMicroseconds: [UInt64]
    /// The time from the end of each socket until its backlog was complete.
    var drainedMicroseconds: [UInt64]
    /// The times when the first socket ended and the last one was drained, by the clock that all processes of a machine
    /// share.
    var firstEndedNanoseconds: UInt64
    var lastDrainedNanoseconds: UInt64
    var generator: GeneratorUse
}
