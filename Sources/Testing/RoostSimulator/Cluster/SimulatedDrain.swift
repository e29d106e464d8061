import RoostControl
import RoostCore
import RoostNode

/// The shell of production's `DrainMachine`, and the operator who waits for its end.
struct SimulatedDrain {
    private static let intervalMilliseconds: Int = 50
    /// The ticks in which the last sockets close.
    private static let spareTicks: Int = 5

    private var machine: DrainMachine = DrainMachine()
    /// Ticks measure its time, because a process may be paused.
    private var ticksLeft: Int = 0

    var refusesClients: Bool { machine.refusesClients }

    /// Begins a drain, or gives it a new pace.
    static func begin(on index: Int, in run: inout Simulation) {
        let node: SimulatedNode = run.nodes[index]
        guard run.isFaulty, node.isRunning, node.hasRing, node.foreignDirectory == nil else { return }
        let (notice, span): (Int, Int) = (run.random.below(3) * 500, run.random.below(4) * 1000)
        run.journal.note(.drain, UInt64(index), saying: "n\(index) drains in \(notice) ms, over \(span) ms")
        if node.drain == nil { run.agenda.add(.drainTick, on: node, at: run.now) }
        var drain: SimulatedDrain = node.drain ?? SimulatedDrain()
        drain.machine.begin(
            notice: .milliseconds(UInt64(notice)), over: .milliseconds(UInt64(span)), clients: node.shard.clientCount,
            now: run.clock(index))
        drain.ticksLeft = (notice + span) / intervalMilliseconds + spareTicks
        node.drain = drain
    }

    static func tick(on index: Int, in run: inout Simulation) {
        let node: SimulatedNode = run.nodes[index]
        guard var drain = node.drain else { return }
        let clients: Int = node.shard.clientCount
        let due: Int = drain.machine.tick(clients: run.mutant == .drainEndsEarly ? 0 : clients, now: run.clock(index))
        guard drain.machine.phase != .drained else { return end(on: node, in: &run) }
        guard drain.ticksLeft > 0 else {
            return run.violate(.drains, "the time is over, and n\(index) has \(clients) clients")
        }
        if due > 0, run.mutant != .drainWithoutBye {
            run.shard(index) { drain.machine.noteDismissed($0.sendAway(due, now: $1, into: &$2)) }
        }
        drain.ticksLeft -= 1
        node.drain = drain
        run.agenda.add(.drainTick, on: node, at: run.now + .milliseconds(UInt64(intervalMilliseconds)))
    }

    /// The operator stops the node at once, or lets clients in again.
    private static func end(on node: SimulatedNode, in run: inout Simulation) {
        run.journal.note(.drain, UInt64(node.index), 1, saying: "n\(node.index) is drained")
        let hasGuests: Bool = run.guests.links.contains {
            $0.link.node == node.index && $0.link.incarnation == node.incarnation
        }
        if hasGuests || !node.sessions.isEmpty {
            run.violate(.drains, "n\(node.index) is drained, and still has clients")
        }
        run.record.drained += node.drain.take()?.machine.dismissed ?? 0
        guard run.isFaulty, run.random.below(2) == 0 else { return }
        run.control(node.index) { $0.leave(now: $1, into: &$2) }
        run.crash(node.index)
    }
}
