import RoostCore
import RoostRegisters

/// The option `backlog`: busy groups while all regions are cut off, and crashes while they fill and catch up.
enum BacklogLoad {
    private static let turns: Int = 4

    /// Adds everybody to each group, and lets the members at its home write.
    static func fill(in run: inout Simulation) {
        for (index, group) in run.groupOrder.groups.enumerated() {
            let members: Set<Int> = run.groupOrder.membersInTheEnd(of: index)
            let others: [Address] = (0..<run.options.people).filter { !members.contains($0) }.map {
                run.people[$0].user
            }
            let id: UInt64 = run.random.next()
            let change: GroupChange = .edit(.add(others), by: run.people[group.founders[0]].user, id: id, at: 1)
            run.submit(run.groupLoad.insist(on: run.groupLoad.plan(change, id: id, of: index)))
        }
        run.step(until: run.now + .seconds(30))
        for _ in 0..<turns {
            for group in run.groupOrder.groups.indices { write(to: group, in: &run) }
            reconnectAndCrash(in: &run)
        }
        // The last messages must follow all changes, or a new member would not be among their readers.
        run.step(until: run.now + .seconds(30))
        for index in run.people.indices { run.breakConnection(index) }
    }

    static func disturbCatchUp(in run: inout Simulation) {
        for index in 0..<run.options.people { run.writers.writeToEverybody(index, by: run.nodes.homes) }
        for group in run.groupOrder.groups where run.options.groupMoves > 0 {
            run.submit(run.moveLoad.move(group.address))
        }
        reconnectAndCrash(in: &run)
    }

    private static func write(to group: Int, in run: inout Simulation) {
        let locals: [Int] = run.groupOrder.membersInTheEnd(of: group).sorted().filter {
            run.nodes.homes.areNeighbours(run.people[$0].user, run.groupOrder.groups[group].address)
        }
        guard let first = locals.first else { return }
        for count in 0..<run.options.backlog / turns {
            run.people[locals[count % locals.count]].groupOutbox[group].produce()
        }
        run.submit(run.groupLoad.change(group, at: run.host(for: first)))
    }

    /// People write their new messages when they connect.
    private static func reconnectAndCrash(in run: inout Simulation) {
        for index in run.people.indices { run.breakConnection(index) }
        run.step(until: run.now + .milliseconds(UInt64(run.random.below(5000))))
        run.crash(run.random.below(run.options.nodes), millisecondsDown: 2000)
    }
}
