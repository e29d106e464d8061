/// The settings of a run.
package struct NemesisOptions: Codable, Sendable {
    /// The length of a run.
    package enum Form: String, Codable, CaseIterable, Sendable {
        /// About half a minute, with some short strikes.
        case short
        /// Every nemesis many times, until the numbers below are reached.
        case long
    }

    /// The program under test.
    package var roost: String
    /// The length of the run.
    package var form = Form.short
    /// Determines the addresses and clocks of the hosts, and which nemesis strikes which node, and when.
    package var seed: UInt64 = 1
    /// The number of nodes at the beginning.
    package var nodes = 3
    /// The shape of the load.
    package var workload = WorkloadOptions()
    /// A network namespace for each node, and small disks; false for signals only.
    package var isIsolated = true
    /// How often each nemesis strikes.
    package var rounds = 1
    /// How often a node joins and leaves in total.
    package var joinCycles = 0
    /// The minimum of acknowledged messages before the run may end.
    package var messagesMin = 0
    /// Whether a long stall is a broken promise. Only a machine without other work can tell.
    package var limitsStalls: Bool = true
    /// A factor for the limits on stalls, for a machine that is busy with other work.
    package var slack = 1.0
    /// Only nemeses with this text in their name.
    package var only: String?
    /// Whether logs and data stay after the run.
    package var keepsFiles = false

    /// The short form with this program.
    package init(roost: String) {
        self.roost = roost
        workload.pairs = 10
    }

    /// The long form.
    package static func long(roost: String) -> NemesisOptions {
        var options = NemesisOptions(roost: roost)
        options.form = .long
        options.nodes = 5
        options.workload.pairs = 40
        // Five nodes share the machine with the load. At its maximum rate latencies would mean nothing.
        options.workload.rate = 2000
        options.rounds = 3
        options.joinCycles = 30
        options.messagesMin = 1_000_000
        return options
    }

    /// Throws if a setting is out of range.
    package func validate() throws(NemesisError) {
        guard nodes >= 3, nodes <= 9 else { throw .invalidOption("nodes must be 3 to 9") }
        guard workload.pairs >= 2, workload.pairs <= 1000 else { throw .invalidOption("pairs must be 2 to 1000") }
        guard workload.window >= 1, workload.window <= 200 else { throw .invalidOption("window must be 1 to 200") }
        guard workload.bytes >= MessageBody.headerBytes, workload.bytes <= 32_768 else {
            throw .invalidOption("bytes must be \(MessageBody.headerBytes) to 32768")
        }
        guard workload.rate >= 0, rounds >= 1, joinCycles >= 0, slack > 0 else {
            throw .invalidOption("rate, joins and slack must not be negative, and rounds must be at least 1")
        }
    }
}
