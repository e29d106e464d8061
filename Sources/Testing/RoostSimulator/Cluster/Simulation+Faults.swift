import RoostCore
import RoostNode

extension Simulation {
    private static let pauseMillisecondsMax = 12_000
    private static let partitionMillisecondsMax = 15_000
    private static let clogMillisecondsMax = 6_000

    /// Spreads the faults of the options over the safety phase.
    mutating func planFaults() {
        isFaulty = true
        planProcessFaults()
        planNetworkFaults()
        planDiskFaults()
        for _ in 0..<options.clockJumps {
            eventQueue.add(
                .fault(.clockJump(node: anyNode(), seconds: 1 + random.below(max(1, options.skewSeconds) + 60))),
                at: moment())
        }
        planRegisterOperations()
        planMemberChanges()
        planDevices()
        planRelations()
        planHandles()
        planChains()
        planHostileClients()
        planRingChanges()
        planDirectoryFaults()
        planAbsences()
        planRegionCuts()
        planHomeMoves()
        if options.upgrade > 0 { eventQueue.add(.fault(.finalizeUpgrade), at: min(moment(), moment())) }
    }

    /// A random time in the safety phase.
    mutating func moment() -> Instant {
        now + .milliseconds(UInt64(random.below(options.safetySeconds * 1000)))
    }

    /// A random node; before the first change of the ring, one of the initial nodes.
    mutating func anyNode() -> Int { random.below(isFaulty ? occupants.count : options.nodes) }

    /// The node, or the one that has replaced it on its machine.
    func occupant(for index: Int) -> Int { nodes[index].isLost ? occupants[nodes[index].host] : index }

    private mutating func planProcessFaults() {
        for _ in 0..<options.crashes {
            let isAll = options.crashesAll > 0 && random.below(3) == 0
            eventQueue.add(.fault(.crash(node: isAll ? nil : anyNode())), at: moment())
        }
        for _ in 0..<options.pauses { eventQueue.add(.fault(.pause(node: anyNode())), at: moment()) }
        for _ in 0..<options.disconnects {
            eventQueue.add(.fault(.breakConnection(person: random.below(people.count))), at: moment())
        }
    }

    private mutating func planNetworkFaults() {
        for _ in 0..<options.partitions {
            let from = anyNode()
            let to = anyNode(but: from)
            var begin = moment()
            let both = random.below(2) == 0
            let isFlapping = random.below(100) < options.flappingPercent
            for _ in 0..<(isFlapping ? 2 + random.below(6) : 1) {
                let length = random.below(isFlapping ? 2000 : Simulation.partitionMillisecondsMax)
                let end = begin + .milliseconds(UInt64(length))
                eventQueue.add(.fault(.cut(from: from, to: to, both: both)), at: begin)
                eventQueue.add(.fault(.heal(from: from, to: to, both: both)), at: end)
                begin = end + .milliseconds(UInt64(random.below(1500)))
            }
        }
        for _ in 0..<options.clogs {
            let from = anyNode()
            let to = anyNode(but: from)
            let begin = moment()
            eventQueue.add(.fault(.clog(from: from, to: to)), at: begin)
            eventQueue.add(
                .fault(.unclog(from: from, to: to)),
                at: begin + .milliseconds(UInt64(random.below(Simulation.clogMillisecondsMax))))
        }
    }

    private mutating func anyNode(but other: Int) -> Int {
        // Most pairs of nodes in different regions have no connection that could break.
        if options.hasRegions, case let near = anyNode(in: region(of: other)), near != other { return near }
        return (other + 1 + random.below(occupants.count - 1)) % occupants.count
    }

    private mutating func planDiskFaults() {
        for _ in 0..<options.slowDisks {
            eventQueue.add(.fault(.slowDisk(node: anyNode(), milliseconds: random.below(8000))), at: moment())
        }
        for _ in 0..<options.fullDisks {
            let node = anyNode()
            let begin = moment()
            eventQueue.add(.fault(.diskFull(node: node, true)), at: begin)
            eventQueue.add(
                .fault(.diskFull(node: node, false)), at: begin + .milliseconds(UInt64(random.below(10_000))))
        }
        for _ in 0..<options.wipes { eventQueue.add(.fault(.wipe(node: anyNode())), at: moment()) }
        for _ in 0..<options.lostMajorities { eventQueue.add(.fault(.loseMajority), at: moment()) }
        for _ in 0..<options.rewinds { eventQueue.add(.fault(.rewind), at: moment()) }
        for number in 0..<(options.bitRots + options.ruins) {
            eventQueue.add(.fault(.bitRot(node: anyNode(), isRuinous: number >= options.bitRots)), at: moment())
        }
    }

    /// The safety phase is over: no new faults happen, and all current ones are repaired.
    mutating func healEverything() {
        trace.note(now, .healAll, saying: "everything heals")
        isFaulty = false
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
        trace.note(now, .pause, UInt64(index), saying: "n\(index) stops")
        node.isPaused = true
        eventQueue.add(
            .fault(.resume(node: index, incarnation: node.incarnation)),
            at: now + .milliseconds(UInt64(random.below(Simulation.pauseMillisecondsMax))))
        for other in nodes.indices where other != index {
            breakLink(from: other, to: index, after: VirtualNetwork.timeout, within: 500)
            breakLink(from: index, to: other, after: VirtualNetwork.timeout, within: 500)
        }
        for session in node.sessions.values.sorted(by: { $0.connection < $1.connection }) where random.below(2) == 0 {
            eventQueue.add(
                .fault(.breakConnection(person: session.person)), at: now + .milliseconds(UInt64(random.below(6000))))
        }
    }

    mutating func resume(_ index: Int, incarnation: Int) {
        let node = nodes[index]
        guard node.isPaused, node.incarnation == incarnation else { return }
        trace.note(now, .resume, UInt64(index), UInt64(node.stalled.count), saying: "n\(index) goes on")
        node.isPaused = false
        for event in node.stalled { eventQueue.add(event, at: now) }
        node.stalled = []
    }

    // MARK: Disks and clocks

    mutating func slowDisk(_ index: Int, milliseconds: Int) {
        trace.note(
            now, .disk, UInt64(index), UInt64(milliseconds), saying: "n\(index)'s disk is slow for \(milliseconds) ms")
        nodes[index].disk.slowUntil = now + .milliseconds(UInt64(milliseconds))
    }

    mutating func setDiskFull(_ index: Int, _ isFull: Bool) {
        trace.note(now, .disk, UInt64(index), isFull ? 1 : 0, saying: "n\(index)'s disk is \(isFull ? "" : "not ")full")
        nodes[index].shard.setDiskFull(isFull)
    }

    /// A virtual machine was suspended, or its clock was set.
    mutating func clockJump(_ index: Int, seconds: Int) {
        trace.note(now, .clock, UInt64(index), UInt64(seconds), saying: "n\(index)'s clocks jump \(seconds) s")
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
