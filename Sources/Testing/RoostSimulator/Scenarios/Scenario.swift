import RoostCore

/// A flow of a chat product: who connects, who writes, who is away, which faults happen, and what everybody must have
/// in the end.
///
/// The people and machines are those of the random load, and the faults of the seed happen at the same time. The
/// invariants are checked as well as the expectations of the scenario.
public struct Scenario: Sendable {
    /// The name on the command line and in kept seeds.
    public let name: String
    /// A summary in one line.
    public let summary: String
    /// The people, by the names of their first devices.
    let cast: [String]
    /// The longest lifetime of messages that have one; 0 if none has.
    let lifetimeSeconds: Int
    /// The limit of messages that wait for one person; 0 for the limit of production.
    let mailboxMessages: Int
    /// The limit of messages that wait for devices that are behind; 0 for the limit of production.
    let laggingMessages: Int
    /// The steps.
    let flow: @Sendable (inout ScenarioRun) -> Void

    init(
        _ name: String, _ summary: String, cast: [String], lifetimeSeconds: Int = 0, mailboxMessages: Int = 0,
        laggingMessages: Int = 0, flow: @escaping @Sendable (inout ScenarioRun) -> Void
    ) {
        self.name = name
        self.summary = summary
        self.cast = cast
        self.lifetimeSeconds = lifetimeSeconds
        self.mailboxMessages = mailboxMessages
        self.laggingMessages = laggingMessages
        self.flow = flow
    }

    /// All scenarios.
    public static let all = [
        bothOnline, oneAway, bothAway, travelling, lostPhone, groupWithThreeAway, removedInFlight, twoAdmins,
        disappearing, neverStops, drawer,
    ]

    /// The scenario of this name; `nil` if there is none.
    public static func named(_ name: String) -> Scenario? { all.first { $0.name == name } }

    // MARK: Shapes

    private static let faultySecondsMin = 8
    private static let faultySecondsSpread = 32

    /// The shape of a run: the seed's shape of a random run, within the time of a flow. People do only what the
    /// scenario says.
    public func options(seed: UInt64) -> SimulationOptions {
        var options = SimulationOptions(seed: seed)
        var random = SeededRandom(seed: seed ^ 0x5CE_4E)
        options.safetySeconds = Scenario.faultySecondsMin + random.below(Scenario.faultySecondsSpread)
        // After a loss beyond the promises a flow may end in many ways.
        options.lostMajorities = 0
        takeOverPeople(in: &options)
        // With clocks that are an hour behind, a message would expire an hour later.
        if lifetimeSeconds > 0 { options.skewSeconds = min(options.skewSeconds, 5) }
        return options
    }

    /// The same without faults, on three nodes.
    public var calmOptions: SimulationOptions {
        var options = SimulationOptions()
        options.slots = 16
        options.safetySeconds = Scenario.faultySecondsMin
        takeOverPeople(in: &options)
        return options
    }

    /// Removes all random actions of people, and sets the scenario's limits.
    private func takeOverPeople(in options: inout SimulationOptions) {
        options.people = cast.count
        options.lifetimeSeconds = lifetimeSeconds
        options.mailboxMessages = mailboxMessages
        options.laggingMessages = laggingMessages
        options.messages = 0
        options.accountOperations = 0
        options.devices = 0
        options.groups = 0
        options.groupMessages = 0
        options.memberChanges = 0
        options.dropRelations()
    }
}
