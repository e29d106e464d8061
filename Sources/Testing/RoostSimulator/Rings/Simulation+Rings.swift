import RoostControl
import RoostCore
import RoostNode
import RoostRing

/// Changes of the ring during the run: operators request them, and the nodes decide.
extension Simulation {
    private static let lookInterval = TimeSpan.seconds(2)

    /// Starts spare nodes and plans the requests of operators.
    mutating func planRingChanges() {
        for _ in 0..<options.settingChanges { eventQueue.add(.fault(.changeSettings), at: moment()) }
        guard options.ringChanges + options.shrinks + options.wipes + options.lostMajorities + options.restores > 0
        else { return }
        for index in options.nodes..<occupants.count {
            eventQueue.add(.restart(node: index), at: now + .milliseconds(UInt64(random.below(2000))))
        }
        for _ in 0..<options.ringChanges { eventQueue.add(.fault(.changeRing), at: moment()) }
        for _ in 0..<options.shrinks { eventQueue.add(.fault(.shrink), at: moment()) }
        eventQueue.add(.look, at: now + Simulation.lookInterval)
    }

    /// An operator requests a change at any node that answers.
    mutating func changeRing() {
        guard let index = operatorsNode(in: anyRegion()), let ring = nodes[index].control.record else { return }
        let members = ring.members
        let spares = nodes(in: region(of: index)).filter { node in
            node.isUp && node.table == nil && !members.contains { $0.id == node.id } && !node.isRemoved
        }
        let staying = members.filter { $0.standing == .member }
        let spare = spares.isEmpty ? nil : spares[random.below(spares.count)]
        let leaver = staying.isEmpty || !mayShrink(ring) ? nil : staying[random.below(staying.count)].id
        let change: RingChange?
        switch random.below(8) {
        case 0...2: change = spare.map { .add(member($0)) }
        case 3, 4: change = staying.count > 1 ? leaver.map { .remove($0) } : nil
        case 5: change = spare.flatMap { spare in leaver.map { .replace($0, with: member(spare)) } }
        case 6: change = .abort
        default: change = ring.handoff.isPaused ? .resume : .pause
        }
        if let change { ask(change, at: index) }
    }

    /// An operator removes a member, unless it is the last one.
    mutating func shrink() {
        guard let index = operatorsNode(in: anyRegion()), let ring = nodes[index].control.record,
            case let staying = ring.members.filter({ $0.standing == .member }), staying.count > 1, mayShrink(ring)
        else { return }
        ask(.remove(staying[random.below(staying.count)].id), at: index)
    }

    /// Several operators set the same setting to different values at once, through different nodes.
    mutating func changeSettings() {
        for index in nodes.indices where nodes[index].isRunning && nodes[index].table != nil && random.below(3) > 0 {
            ask(.limit(bytesPerSecond: 1 << 30 + nextChange), at: index)
        }
    }

    mutating func ask(_ change: RingChange, at index: Int) {
        nextChange += 1
        trace.note(now, .change, UInt64(index), nextChange, saying: "n\(index) is asked for a change: \(change)")
        control(index) { [nextChange] machine, now, actions in
            machine.changeRequested(token: nextChange, change, now: now, into: &actions)
        }
    }

    mutating func operatorsNode(in region: Int) -> Int? {
        let able = nodes(in: region).filter { $0.isRunning && $0.table != nil && !$0.isRemoved }.map(\.index)
        return able.isEmpty ? nil : able[random.below(able.count)]
    }

    func member(_ node: SimulatedNode) -> Member {
        Member(
            id: node.id, name: "n\(node.index)", zone: SimulatedNode.zone(node.host),
            address: SimulatedNode.address(node.host), clientAddress: "c\(node.host):1")
    }

    /// Whether a member may leave. If disks can be lost, enough members must remain so that the next loss does not take
    /// the only vote.
    private mutating func mayShrink(_ ring: EpochRecord) -> Bool {
        guard options.wipes + options.lostMajorities + options.restores > 0 else { return true }
        guard solidMembers(of: ring) > 3, now >= nextRemoval else { return false }
        nextRemoval = now + .seconds(60)
        return true
    }

    /// Whether a member's process is gone for good: its disk is lost, or it was removed and then added again too late.
    private func isGone(_ node: NodeID) -> Bool {
        places[node].map { nodes[$0].isLost || nodes[$0].isRemoved } ?? false
    }

    /// Operators react to lost nodes, and resume paused moves after all faults have healed.
    mutating func look() {
        eventQueue.add(.look, at: now + Simulation.lookInterval)
        for region in epochs.indices { look(at: region) }
    }

    private mutating func look(at region: Int) {
        guard let ring = epochs[region].record, let index = operatorsNode(in: region) else { return }
        if !isFaulty, ring.handoff.isPaused { return ask(.resume, at: index) }
        renewSeeds(in: ring, at: index)
        let dead = ring.members.map(\.id).filter(isLost)
        if isMajorityLost(in: ring, with: dead) { return ask(.acceptLoss(dead, at: rewindTime(on: index)), at: index) }
        if ring.voters.allSatisfy(isGone) { return ask(.acceptLoss(ring.voters, at: rewindTime(on: index)), at: index) }
        guard let lost = ring.members.first(where: { $0.standing != .leaving && isGone($0.id) }),
            !isFaulty || random.below(2) == 0
        else { return }
        let spare = nodes(in: region).first { $0.isUp && $0.table == nil && !$0.isRemoved && $0.incarnation > 0 }
        if let spare, random.below(2) == 0 {
            ask(.replace(lost.id, with: member(spare)), at: index)
        } else if ring.members.contains(where: { $0.standing == .member && $0.id != lost.id }) {
            ask(.remove(lost.id), at: index)
        } else {
            // The lost node was about to replace all remaining ones: cancels that.
            ask(.abort, at: index)
        }
    }

    /// Whether any slot has lost its majority with these nodes.
    private func isMajorityLost(in ring: EpochRecord, with dead: [NodeID]) -> Bool {
        guard dead.count > 1 else { return false }
        return ring.slots.contains { entry in
            entry.owners.count { !dead.contains(ring.members[Int($0)].id) } * 2 <= entry.owners.count
        }
    }

    /// A node has complete data of a slot.
    mutating func merged(_ slot: Slot, version: SlotVersion, on index: Int) {
        trace.note(
            now, .merged, UInt64(index), UInt64(slot.index), version.rawValue,
            saying: "n\(index) has merged slot \(slot)")
        control(index) { machine, now, actions in
            machine.slotMerged(slot, version: version, now: now, into: &actions)
        }
    }

    /// A node is not a member any more: its process ends and does not return.
    mutating func removed(_ index: Int, epoch: Epoch) {
        trace.note(now, .removed, UInt64(index), epoch.rawValue, saying: "n\(index) is no member of epoch \(epoch)")
        guard nodes[index].foreignDirectory == nil else { return crash(index) }
        nodes[index].isRemoved = true
        eventQueue.add(.fault(.crash(node: index)), at: now + .milliseconds(UInt64(random.below(2000))))
    }

    /// The first unfinished change of the ring; `nil` if there is none.
    var unfinishedRing: String? { firstOfRegions(unfinishedRing(in:)) }

    private func unfinishedRing(in region: Int) -> String? {
        guard let ring = epochs[region].record else { return nil }
        if ring.members.contains(where: { isLost($0.id) }) { return "a node whose disk is lost is still a member" }
        if !ring.isAtRest { return "the ring of epoch \(ring.number) is not at rest" }
        for node in nodes where node.isUp && ring.members.contains(where: { $0.id == node.id }) {
            let counts = node.shard.counts
            if node.table?.epoch != ring.number {
                return "n\(node.index) uses epoch \(node.table?.epoch ?? 0) instead of \(ring.number)"
            }
            if counts.slotsArriving > 0 { return "n\(node.index) waits for \(counts.slotsArriving) slots" }
            if counts.slotsQuarantined > 0 {
                return "n\(node.index) keeps \(counts.slotsQuarantined) slots quarantined"
            }
            if counts.obsoleteSlots > 0 { return "n\(node.index) has \(counts.obsoleteSlots) obsolete slots" }
        }
        return nil
    }
}
