import RoostConsensus
import RoostCore
import RoostLog
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore

/// Measures the longest steps of a cluster whose accounts each have a waiting message.
public struct GrowthStudy {
    /// What happens to the cluster, in this order.
    public enum Incident: CaseIterable, Sendable {
        /// A node is killed and starts again.
        case restart
        /// Two nodes lose their links for a while.
        case linkLoss
        /// A node's cleaner empties all segments.
        case cleaning
        /// A fourth node joins.
        case join
        /// One of the first nodes leaves.
        case leave
    }

    /// With this size, 32 accounts in a slot fill a page of a copy.
    private static let body: [UInt8] = MessageContent(body: [UInt8](repeating: 7, count: 4096)).bytes
    private static let activeAccounts: Int = 16

    private var simulation: Simulation
    private let names: [UserName]

    /// The rules that the nodes have broken.
    public var violations: [Violation] { simulation.violations }

    /// Prepares three nodes with eight slots. Without `areIdle` the cluster has the version before bundles.
    public init(accounts: Int, areIdle: Bool = true) {
        var options = SimulationOptions()
        (options.slots, options.spares, options.people) = (8, 1, 0)
        (options.cacheAccounts, options.upgrade) = (GrowthStudy.activeAccounts, areIdle ? 0 : 1)
        simulation = Simulation(seed: 1, options: options)
        names = (0..<accounts).compactMap { UserName("user-\($0)") }
    }

    /// Returns the cost of each incident.
    public mutating func run() -> [Incident: StepCost] {
        simulation.begin()
        simulation.crash(nil, millisecondsDown: 200)
        fillLogs()
        simulation.start(3)
        settle()
        var costs: [Incident: StepCost] = [:]
        for incident in Incident.allCases {
            simulation.stepCost = StepCost()
            for name in names.prefix(GrowthStudy.activeAccounts) {
                simulation.submit(simulation.accounts.ask(simulation.accounts.plan(Address(name), .read), at: 0))
            }
            begin(incident)
            settle()
            costs[incident] = simulation.stepCost
        }
        return costs
    }

    private mutating func begin(_ incident: Incident) {
        let node: SimulatedNode = simulation.nodes[1]
        switch incident {
        case .restart: simulation.crash(1, millisecondsDown: 500)
        case .linkLoss:
            simulation.cut(from: 0, to: 1, both: true)
            simulation.step(until: simulation.now + .seconds(4))
            simulation.heal(from: 0, to: 1, both: true)
        case .cleaning:
            for segment in node.disk.log.segments {
                node.disk.log.release(segment: segment.name.number, bytes: UInt32(segment.accountedBytes))
            }
            simulation.handle(.process(node: 1, incarnation: node.incarnation, .clean))
        case .join: simulation.ask(.add(simulation.nodes[3].member), at: 0)
        case .leave: simulation.ask(.remove(node.id), at: 0)
        }
    }

    /// Waits until the cluster has exactly three copies of everything.
    private mutating func settle() {
        for _ in 0..<30 {
            simulation.step(until: simulation.now + .seconds(5))
            let counts: [ShardMachine.Counts] = simulation.nodes.filter(\.isUp).map { $0.shard.counts }
            if simulation.copies.unfinishedRing == nil, simulation.copies.unequalCopies == nil,
                counts.map(\.accounts).reduce(0, +) == 3 * names.count,
                counts.map(\.pendingMessages).reduce(0, +) == 3 * names.count
            {
                return
            }
        }
        simulation.violate(.copies, "the nodes do not have three equal copies of each account")
    }

    private func fillLogs() {
        let records: [[LogRecord]] = names.map { logRecords(of: $0) }
        for node in simulation.nodes.prefix(3) {
            for account in records { _ = node.disk.log.write(account) }
        }
    }

    private func logRecords(of name: UserName) -> [LogRecord] {
        let user = Address(name)
        let slot: Slot = simulation.options.slot(of: user.text)
        let device = Account.Device(id: 1, secretHash: [UInt8](repeating: 1, count: 32), addedAt: 1)
        var state = RegisterState(value: Account(name: name, password: .none, devices: [device]).encode())
        state.accepted = Ballot(round: 1, proposer: simulation.nodes[0].id)
        state.promised = state.accepted
        let head = ReplicaRecord.MessageHead(
            recipient: user, sender: Address(names[0]), key: StreamKey(device: 3, stream: 1), number: 1, bodyHash: 1,
            sentAt: 1)
        let records: [(record: ReplicaRecord, body: [UInt8])] = [
            (.register(key: user, state), []), (.message(head), GrowthStudy.body),
        ]
        if simulation.nodes.isUpgraded, let bundle = AccountBundle.record(of: user, slot: slot, from: records) {
            return [bundle]
        }
        return records.map { $0.record.logRecord(slot: slot, body: $0.body) }
    }
}
