import RoostCore

/// Spreads the faults of the options over the safety phase.
struct FaultPlan: Planner {
    private static let partitionMillisecondsMax = 15_000
    private static let clogMillisecondsMax = 6_000

    let agenda: Agenda

    /// Adds faults at random moments.
    private func plan(_ count: Int, _ fault: @autoclosure () -> Fault) {
        for _ in 0..<count { agenda.add(.fault(fault()), at: agenda.moment()) }
    }

    func planProcessFaults(people: Int) {
        for _ in 0..<options.crashes {
            let isAll = options.crashesAll > 0 && random.below(3) == 0
            agenda.add(.fault(.crash(node: isAll ? nil : agenda.anyNode())), at: agenda.moment())
        }
        plan(options.pauses, .pause(node: agenda.anyNode()))
        plan(options.drains, .drain(node: agenda.anyNode()))
        plan(options.disconnects, .breakConnection(person: random.below(people)))
    }

    func planNetworkFaults() {
        for _ in 0..<options.partitions {
            let from = agenda.anyNode()
            let to = agenda.anyNode(but: from)
            var begin = agenda.moment()
            let both = random.below(2) == 0
            let isFlapping = random.below(100) < options.flappingPercent
            for _ in 0..<(isFlapping ? 2 + random.below(6) : 1) {
                let length = random.below(isFlapping ? 2000 : Self.partitionMillisecondsMax)
                let end = begin + .milliseconds(UInt64(length))
                agenda.add(.fault(.cut(from: from, to: to, both: both)), at: begin)
                agenda.add(.fault(.heal(from: from, to: to, both: both)), at: end)
                begin = end + .milliseconds(UInt64(random.below(1500)))
            }
        }
        for _ in 0..<options.clogs {
            let from = agenda.anyNode()
            let to = agenda.anyNode(but: from)
            let begin = agenda.moment()
            agenda.add(.fault(.clog(from: from, to: to)), at: begin)
            agenda.add(
                .fault(.unclog(from: from, to: to)),
                at: begin + .milliseconds(UInt64(random.below(Self.clogMillisecondsMax))))
        }
    }

    func planDiskAndClockFaults() {
        plan(options.slowDisks, .slowDisk(node: agenda.anyNode(), milliseconds: random.below(8000)))
        for _ in 0..<options.fullDisks {
            let node = agenda.anyNode()
            let begin = agenda.moment()
            agenda.add(.fault(.diskFull(node: node, true)), at: begin)
            agenda.add(.fault(.diskFull(node: node, false)), at: begin + .milliseconds(UInt64(random.below(10_000))))
        }
        plan(options.wipes, .wipe(node: agenda.anyNode()))
        plan(options.lostMajorities, .loseMajority)
        plan(options.rewinds, .rewind)
        plan(options.bitRots, .bitRot(node: agenda.anyNode(), isRuinous: false))
        plan(options.ruins, .bitRot(node: agenda.anyNode(), isRuinous: true))

        plan(
            options.clockJumps,
            .clockJump(node: agenda.anyNode(), seconds: 1 + random.below(max(1, options.skewSeconds) + 60)))
    }

    /// Starts spare nodes and plans the requests of operators.
    func planRingChanges() {
        plan(options.settingChanges, .changeSettings)
        guard options.ringChanges + options.shrinks + options.wipes + options.lostMajorities + options.restores > 0
        else { return }
        for index in options.nodes..<options.machines {
            agenda.add(.restart(node: index), inMilliseconds: random.below(2000))
        }
        plan(options.ringChanges, .changeRing)
        plan(options.shrinks, .shrink)
        agenda.add(.look, at: now + Operators.lookInterval)
    }

    func planDirectoryFaults() {
        for number in 0..<(options.restores + options.clones) {
            let node = agenda.anyNode()
            let (one, other) = (agenda.moment(), agenda.moment())
            agenda.add(.fault(.copyDirectory(node: node)), at: min(one, other))
            agenda.add(
                .fault(number < options.restores ? .restore(node: node) : .clone(node: node)), at: max(one, other))
        }
    }

    /// People stay away with all their devices, so that their accounts become idle while messages arrive.
    func planAbsences() {
        for _ in 0..<options.absences where options.messages > 0 {
            let person: Int = random.below(options.people)
            // Most messages are written early.
            let moments: [Instant] = (0..<4).map { _ in agenda.moment() }.sorted()
            agenda.add(.fault(.away(person: person, true)), at: moments[0])
            agenda.add(.fault(.away(person: person, false)), at: moments[1 + random.below(3)])
        }
    }

    /// A cut separates two regions, or one from all others.
    func planRegionCuts() {
        for _ in 0..<options.regionCuts where options.hasRegions {
            let (region, begin): (Int, Instant) = (agenda.anyRegion(), agenda.moment())
            let end: Instant = begin + .milliseconds(UInt64(random.below(options.safetySeconds * 1000)))
            let others: [Int] = (0..<options.regions).filter { $0 != region }.shuffled(using: &random)
            for other in others.prefix(1 + random.below(others.count)) {
                agenda.add(.fault(.regionsCut(Route(region, other), true)), at: begin)
                agenda.add(.fault(.regionsCut(Route(region, other), false)), at: end)
            }
        }
    }
}
