import Logging
import RoostAdmin
import RoostControl
import RoostCore
import RoostNode
import RoostTransport
import Synchronization

/// Runs the `DrainMachine` of this node. It touches only clients: the node keeps serving its slots.
final class ClientDrain: Draining {
    private struct State {
        var machine: DrainMachine = DrainMachine()
        var task: Task<Void, any Error>?
    }

    private static let interval: Duration = .milliseconds(50)
    /// The most clients that a shard sends away in one step. Each costs several system calls.
    private static let portion: Int = 256

    private let node: String
    private let shards: [ShardShell]
    private let health: NodeHealth
    private let logger: Logger
    private let state: Mutex<State> = Mutex(State())

    init(node: String, shards: [ShardShell], health: NodeHealth, logger: Logger) {
        self.node = node
        self.shards = shards
        self.health = health
        self.logger = logger
    }

    /// How far the drain is. It never waits for a shard.
    var report: DrainReport { DrainReport(node: node, state.withLock { $0.machine }, now: .now) }

    func begin(_ pace: DrainPace) async {
        let clients: Int = await countClients()
        change { state in
            state.machine.begin(
                notice: .seconds(UInt64(clamping: pace.noticeS)), over: .seconds(UInt64(clamping: pace.overS)),
                clients: clients, now: .now)
            if state.task == nil { state.task = Task { [self] in try await run() } }
        }
    }

    func end() {
        change { state in
            state.task?.cancel()
            state = State()
        }
    }

    private func run() async throws {
        while true {
            let clients: Int = await countClients()
            var due: Int = 0
            change { due = $0.machine.tick(clients: clients, now: .now) }
            for shard in shards.shuffled() where due > 0 {
                try Task.checkCancellation()
                let count: Int = min(due, ClientDrain.portion)
                let gone: Int = await shard.perform { machine, actions in
                    machine.sendAway(count, now: .now, into: &actions)
                }
                due -= gone
                change { $0.machine.noteDismissed(gone) }
            }
            try await Task.sleep(for: ClientDrain.interval)
        }
    }

    private func countClients() async -> Int {
        var count: Int = 0
        for shard in shards { count += await shard.perform { machine, _ in machine.clientCount } }
        return count
    }

    /// Publishes the new phase under the lock, so that health checks see phases in their order.
    private func change(_ event: (inout State) -> Void) {
        state.withLock { state in
            let before: DrainMachine.Phase = state.machine.phase
            event(&state)
            let machine: DrainMachine = state.machine
            guard machine.phase != before else { return }
            let reason: String =
                "drained: an operator sends the clients to other nodes, until roost node undrain \(node)"
            health.set(.drain, machine.phase == .open ? nil : reason)
            health.set(isDrained: machine.refusesClients)
            switch machine.phase {
            case .open: logger.notice("the drain has ended: this node takes clients again")
            case .notice: logger.notice("a drain begins", metadata: ["clients": "\(machine.clients)"])
            case .closing: break
            case .drained: logger.notice("drained: no client is left", metadata: ["sent away": "\(machine.dismissed)"])
            }
        }
    }
}
