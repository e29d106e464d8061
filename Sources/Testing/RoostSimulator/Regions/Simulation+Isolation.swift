import RoostCore

/// After the faults, one person moves, and then all regions are cut off from each other. Each must go on for its own
/// people, and what they write to the others must arrive after the cut.
extension Simulation {
    private static let isolationSecondsMax: Int = 60

    mutating func checkIsolation() {
        // Blocks and restrictions may end this long after the faults.
        step(until: now + .seconds(UInt64(options.safetySeconds / 2)))
        _ = wait(seconds: options.livenessSeconds) { $0.nodes.areRegionsLinked && $0.isDone }
        staysAtHome = true
        defer { staysAtHome = false }
        let (mover, moves): (Address, Int) = (people[0].user, nodes.homes.moves)
        submit(moveLoad.move(mover))
        guard
            wait(seconds: Simulation.isolationSecondsMax, until: { $0.nodes.homes.moves > moves && !$0.nodes.isMoving })
        else { return violate(.homes, "\(mover) does not move, although nothing is broken") }
        for one in nodes.epochs.indices { for other in 0..<one { setCut(Route(one, other), true) } }
        for index in people.indices { breakConnection(index) }
        if options.backlog > 0 { BacklogLoad.fill(in: &self) }
        for index in 0..<options.people { writers.writeToEverybody(index, by: nodes.homes) }
        if !wait(seconds: Simulation.isolationSecondsMax, until: { $0.progress.stalledAtHome == nil }) {
            return violate(.isolation, ifAny: progress.stalledAtHome)
        }
        for regions in far.cuts { setCut(regions, false) }
        if options.backlog > 0 { BacklogLoad.disturbCatchUp(in: &self) }
        settle()
    }
}
