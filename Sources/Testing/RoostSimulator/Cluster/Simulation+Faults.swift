import RoostCore
import RoostNode

extension Simulation {
    private static let pauseMillisecondsMax = 12_000

    /// Spreads the faults of the options over the safety phase.
    mutating func planFaults() {
        agenda.isFaulty = true
        let plan = FaultPlan(agenda: agenda)
        plan.planProcessFaults(people: people.count)
        plan.planNetworkFaults()
        plan.planDiskAndClockFaults()
        accounts.planRegisterOperations()
        groupLoad.planChanges()
        devices.planDevices()
        relations.planRelations()
        handleLoad.plan()
        chainLoad.plan()
        for index in 0..<options.hostileClients {
            submit(hostile.register(index))
            agenda.add(.misbehave(client: index), at: now + .seconds(1))
        }
        plan.planRingChanges()
        plan.planDirectoryFaults()
        // A scenario decides itself who is away.
        if cast.isEmpty { plan.planAbsences() }
        plan.planRegionCuts()
        moveLoad.plan(for: accounts.operations.map(\.key), groups: groupOrder.groups.map(\.address))
        if options.upgrade > 0 { agenda.add(.fault(.finalizeUpgrade), at: min(agenda.moment(), agenda.moment())) }
    }

    /// The safety phase is over: no new faults happen, and all current ones are repaired.
    mutating func healEverything() {
        journal.note(.healAll, saying: "everything heals")
        agenda.isFaulty = false
        for route in network.cuts.sorted() { heal(from: route.from, to: route.to, both: false) }
        for route in network.clogs.sorted() { unclog(from: route.from, to: route.to) }
        for regions in far.cuts { setCut(regions, false) }
        stopForeignNodes()
        for index in nodes.indices {
            if nodes[index].isPaused { resume(index, incarnation: nodes[index].incarnation) }
            if !nodes[index].isUp, nodes[index].incarnation > 0 { start(index) }
            nodes[index].disk.slowUntil = now
            setDiskFull(index, false)
        }
    }

    // MARK: Processes

    /// SIGSTOP: the process gets no events until it continues, and the others notice its silence.
    mutating func pause(_ index: Int) {
        let node = nodes[index]
        guard node.isRunning else { return }
        journal.note(.pause, UInt64(index), saying: "n\(index) stops")
        node.isPaused = true
        agenda.add(
            .fault(.resume(node: index, incarnation: node.incarnation)),
            inMilliseconds: random.below(Simulation.pauseMillisecondsMax))
        for other in nodes.indices where other != index {
            breakLink(from: other, to: index, after: VirtualNetwork.timeout, within: 500)
            breakLink(from: index, to: other, after: VirtualNetwork.timeout, within: 500)
        }
        for session in node.sessions.values.sorted(by: { $0.connection < $1.connection }) where random.below(2) == 0 {
            agenda.add(.fault(.breakConnection(person: session.person)), inMilliseconds: random.below(6000))
        }
    }

    mutating func resume(_ index: Int, incarnation: Int) {
        let node = nodes[index]
        guard node.isPaused, node.incarnation == incarnation else { return }
        journal.note(.resume, UInt64(index), UInt64(node.stalled.count), saying: "n\(index) goes on")
        node.isPaused = false
        for event in node.stalled { agenda.add(event, at: now) }
        node.stalled = []
    }

    // MARK: Disks and clocks

    mutating func slowDisk(_ index: Int, milliseconds: Int) {
        journal.note(
            .disk, UInt64(index), UInt64(milliseconds), saying: "n\(index)'s disk is slow for \(milliseconds) ms")
        nodes[index].disk.slowUntil = now + .milliseconds(UInt64(milliseconds))
    }

    mutating func setDiskFull(_ index: Int, _ isFull: Bool) {
        journal.note(.disk, UInt64(index), isFull ? 1 : 0, saying: "n\(index)'s disk is \(isFull ? "" : "not ")full")
        nodes[index].shard.setDiskFull(isFull)
    }

    /// A virtual machine was suspended, or its clock was set.
    mutating func clockJump(_ index: Int, seconds: Int) {
        journal.note(.clock, UInt64(index), UInt64(seconds), saying: "n\(index)'s clocks jump \(seconds) s")
        let node = nodes[index]
        let jump = TimeSpan.seconds(UInt64(seconds))
        if random.below(2) == 0 {
            node.skew.nanoseconds += jump.nanoseconds
            node.timerAt = .distantFuture
            schedule(index)
        }
        node.wallTime = random.below(2) == 0 ? node.wallTime + jump : node.wallTime - jump
    }
}
