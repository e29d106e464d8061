import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRegisters

/// The nodes of a ``Simulation``, with the faults of a seed, for clients that are simulated elsewhere.
public struct SimulatedCluster {
    /// What a node writes to a connection.
    public enum Arrival: Equatable, Sendable {
        /// A frame.
        case frame(ServerFrame)
        /// The end of the connection.
        case closed(CloseCode)
    }

    var simulation: Simulation

    init(_ simulation: Simulation) { self.simulation = simulation }

    /// Starts the nodes and creates their ring. With `isPrinting`, they print every event.
    public init(seed: UInt64, isPrinting: Bool = false) {
        simulation = Simulation(seed: seed, options: Scenario.bothOnline.options(seed: seed), isPrinting: isPrinting)
        simulation.begin()
    }

    /// The shape of the cluster, and its faults.
    public var options: SimulationOptions { simulation.options }
    /// The virtual time.
    public var now: Instant { simulation.now }
    /// The rules that the nodes have broken.
    public var violations: [Violation] { simulation.violations }

    /// Lets the faults happen over the next seconds.
    public mutating func beginFaults() { simulation.planFaults() }

    /// Repairs all faults.
    public mutating func heal() { simulation.healEverything() }

    /// Lets time pass.
    public mutating func advance(by span: TimeSpan) { simulation.step(until: now + span) }

    // MARK: Connections

    /// Opens a connection to a random node; `false` if none is running.
    public mutating func open(_ connection: Int, token: AccessToken) -> Bool {
        guard let node = anyNode() else { return false }
        simulation.guests.links.append((connection, simulation.open(at: node, bearerToken: token.text)))
        return true
    }

    /// Passes frames to the node; `false` if it is paused and does not read them yet.
    public mutating func send(_ frames: [ClientFrame], on connection: Int) -> Bool {
        guard let link = simulation.guests.links.first(where: { $0.connection == connection })?.link, isAlive(link)
        else { return true }
        guard !simulation.nodes[link.node].isPaused else { return false }
        simulation.say(frames, on: link)
        return true
    }

    /// The client has closed a connection.
    public mutating func close(_ connection: Int) {
        guard let link = simulation.guests.links.first(where: { $0.connection == connection })?.link else { return }
        simulation.closeGuest(link, .normal)
    }

    /// What the nodes have written since the last call.
    public mutating func takeArrivals() -> [(connection: Int, arrival: Arrival)] {
        for (_, link) in simulation.guests.links where !isAlive(link) { simulation.closeGuest(link, .internalError) }
        defer { simulation.guests.arrivals = [] }
        return simulation.guests.arrivals
    }

    private func isAlive(_ link: HostileClient.Link) -> Bool {
        simulation.nodes[link.node].isUp && simulation.nodes[link.node].incarnation == link.incarnation
    }

    // MARK: Requests

    /// Reads or changes a register. Time passes until the answer is there.
    public mutating func ask(_ request: RegisterRequest) -> RegisterAnswer {
        simulation.syncCheck.noteGuest(request.address)
        wait { $0.registerRequested(request, token: $1, now: $2, into: &$3) }
        return simulation.guests.registerAnswer.take() ?? .outcomeUnknown
    }

    /// A user's unread count; `nil` without an answer.
    public mutating func unread(of user: Address) -> UInt64? {
        wait { $0.mailboxRequested(.unread(user), token: $1, now: $2, into: &$3) }
        guard case .unread(let conversations) = simulation.guests.mailboxAnswer.take() else { return nil }
        return conversations.reduce(0) { $0 + $1.unread }
    }

    private mutating func wait(for request: (inout ShardMachine, UInt64, Instant, inout [ShardAction]) -> Void) {
        guard let node = anyNode() else { return }
        let (token, end) = (simulation.guests.token, now + .seconds(10))
        simulation.shard(node) { machine, now, actions in request(&machine, token, now, &actions) }
        while simulation.guests.registerAnswer == nil, simulation.guests.mailboxAnswer == nil, now < end {
            advance(by: .milliseconds(2))
        }
        simulation.guests.token += 1
    }

    private mutating func anyNode() -> Int? {
        let running = simulation.nodes.occupants.filter { simulation.nodes[$0].takesClients }
        return running.randomElement(using: &simulation.random)
    }
}
