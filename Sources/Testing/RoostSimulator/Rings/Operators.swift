import RoostControl
import RoostCore
import RoostRing

/// Operators request changes of the ring during the run, and the nodes decide.
final class Operators: Planner {
    /// Passes a request to a node.
    typealias Ask = (RingChange, _ node: Int) -> Void

    static let lookInterval = TimeSpan.seconds(2)

    let agenda: Agenda
    private let nodes: NodeSet
    /// The token of the last requested change.
    private var nextChange: UInt64 = 1
    /// No operator removes another member before this time.
    private var nextRemoval = Instant.zero

    init(agenda: Agenda, nodes: NodeSet) { (self.agenda, self.nodes) = (agenda, nodes) }

    /// Notes a request. Returns its token.
    func token(for change: RingChange, at index: Int) -> UInt64 {
        nextChange += 1
        journal.note(.change, UInt64(index), nextChange, saying: "n\(index) is asked for a change: \(change)")
        return nextChange
    }

    func operatorsNode(in region: Int) -> Int? {
        let able = nodes.all(in: region).filter { $0.isRunning && $0.table != nil && !$0.isRemoved }.map(\.index)
        return able.isEmpty ? nil : able[random.below(able.count)]
    }

    /// Groups take their numbers from the seconds since 2020, and the nodes' clocks begin in 1970.
    func rewindTime(on index: Int) -> WallTime { nodes[index].wallTime + now.since(.zero) + .days(20_000) }

    /// An operator requests a change at any node that answers.
    func changeRing(_ ask: Ask) {
        guard let index = operatorsNode(in: agenda.anyRegion()), let ring = nodes[index].control.record else { return }
        let members = ring.members
        let spares = nodes.all(in: nodes.region(of: index)).filter { node in
            node.isUp && node.table == nil && !members.contains { $0.id == node.id } && !node.isRemoved
        }
        let staying = members.filter { $0.standing == .member }
        let spare = spares.isEmpty ? nil : spares[random.below(spares.count)]
        let leaver = staying.isEmpty || !mayShrink(ring) ? nil : staying[random.below(staying.count)].id
        let change: RingChange?
        switch random.below(8) {
        case 0...2: change = spare.map { .add($0.member) }
        case 3, 4: change = staying.count > 1 ? leaver.map { .remove($0) } : nil
        case 5: change = spare.flatMap { spare in leaver.map { .replace($0, with: spare.member) } }
        case 6...7 where staying.count >= 6 && random.below(2) == 0: change = .islands(1 + random.below(2))
        case 6: change = .abort
        default: change = ring.handoff.isPaused ? .resume : .pause
        }
        if let change { ask(change, index) }
    }

    /// An operator removes a member, unless it is the last one.
    func shrink(_ ask: Ask) {
        guard let index = operatorsNode(in: agenda.anyRegion()), let ring = nodes[index].control.record,
            case let staying = ring.members.filter({ $0.standing == .member }), staying.count > 1, mayShrink(ring)
        else { return }
        ask(.remove(staying[random.below(staying.count)].id), index)
    }

    /// Several operators set the same setting to different values at once, through different nodes.
    func changeSettings(_ ask: Ask) {
        for index in nodes.indices where nodes[index].isRunning && nodes[index].table != nil && random.below(3) > 0 {
            ask(.limit(bytesPerSecond: 1 << 30 + nextChange), index)
        }
    }

    func finalizeUpgrade(_ ask: Ask) {
        guard !nodes.isUpgraded else { return }
        agenda.add(.fault(.finalizeUpgrade), at: now + .seconds(3))
        if let index = operatorsNode(in: 0) { ask(.raiseVersion(EpochRecord.scaleVersion), index) }
    }

    /// Whether a member may leave. If disks can be lost, enough members must remain so that the next loss does not take
    /// the only vote.
    private func mayShrink(_ ring: EpochRecord) -> Bool {
        guard options.wipes + options.lostMajorities + options.restores > 0 else { return true }
        guard nodes.solidMembers(of: ring) > 3, now >= nextRemoval else { return false }
        nextRemoval = now + .seconds(60)
        return true
    }

    /// Whether a member's process is gone for good: its disk is lost, or it was removed and then added again too late.
    private func isGone(_ node: NodeID) -> Bool {
        nodes.places[node].map { nodes[$0].isLost || nodes[$0].isRemoved } ?? false
    }

    /// Operators react to lost nodes, and resume paused moves after all faults have healed.
    func look(_ ask: Ask) {
        agenda.add(.look, at: now + Self.lookInterval)
        for region in nodes.epochs.indices { look(at: region, ask) }
    }

    private func look(at region: Int, _ ask: Ask) {
        guard let ring = nodes.epochs[region].record, let index = operatorsNode(in: region) else { return }
        if !isFaulty, ring.handoff.isPaused { return ask(.resume, index) }
        renewSeeds(in: ring, at: index, ask)
        let dead = ring.members.map(\.id).filter(nodes.isLost)
        if isMajorityLost(in: ring, with: dead) { return ask(.acceptLoss(dead, at: rewindTime(on: index)), index) }
        if ring.voters.allSatisfy(isGone) { return ask(.acceptLoss(ring.voters, at: rewindTime(on: index)), index) }
        guard let lost = ring.members.first(where: { $0.standing != .leaving && isGone($0.id) }),
            !isFaulty || random.below(2) == 0
        else { return }
        let spare = nodes.all(in: region).first { $0.isUp && $0.table == nil && !$0.isRemoved && $0.incarnation > 0 }
        if let spare, random.below(2) == 0 {
            ask(.replace(lost.id, with: spare.member), index)
        } else if ring.members.contains(where: { $0.standing == .member && $0.id != lost.id }) {
            ask(.remove(lost.id), index)
        } else {
            // The lost node was about to replace all remaining ones: cancels that.
            ask(.abort, index)
        }
    }

    /// Lists new seeds for a region whose known ones have all left. A real node does it earlier, in its shell.
    private func renewSeeds(in ring: EpochRecord, at index: Int, _ ask: Ask) {
        let list: [Region] = zip(ring.regions, nodes.epochs.compactMap(\.record)).map { entry, current in
            current.members.contains { entry.seeds.contains($0.address) } ? entry : Region(current, name: entry.name)
        }
        if list != ring.regions { ask(.regions(list), index) }
    }

    /// Whether any slot has lost its majority with these nodes.
    private func isMajorityLost(in ring: EpochRecord, with dead: [NodeID]) -> Bool {
        guard dead.count > 1 else { return false }
        return ring.slots.contains { entry in
            entry.owners.count { !dead.contains(ring.members[Int($0)].id) } * 2 <= entry.owners.count
        }
    }
}
