import RoostControl
import RoostCore
import RoostLog
import RoostNode
import RoostRing
import RoostServerCore

/// What a node's shell does about damage: it finds it, tells the machine, and frees the segment after the repair.
extension Simulation {
    private static let checkMillisecondsMax: Int = 400

    // MARK: Finding

    /// The slow pass in the background. One over a whole log would change nothing, and is left out.
    mutating func beginPass(on index: Int) {
        guard nodes[index].isUp, !nodes[index].disk.log.unnoticedSegments.isEmpty else { return }
        check(on: index, millisecondsMax: options.passSeconds * 1000, isAsked: false)
    }

    /// The machine asks for a check. That misses damage which happens after it has passed a segment.
    mutating func checkLog(on index: Int) {
        check(on: index, millisecondsMax: Simulation.checkMillisecondsMax, isAsked: true)
    }

    private mutating func check(on index: Int, millisecondsMax: Int, isAsked: Bool) {
        let node = nodes[index]
        let segments: [UInt32] = isAsked && mutant == .checkWithoutReading ? [] : node.disk.log.unnoticedSegments
        agenda.add(
            .checked(segments: segments, isAsked: isAsked), on: node,
            at: now + .milliseconds(UInt64(damageRandom.below(millisecondsMax + 1))))
    }

    mutating func checked(_ index: Int, segments: [UInt32], isAsked: Bool) {
        reportDamage(examine(segments, on: index), on: index)
        guard isAsked else { return }
        journal.note(.checked, UInt64(index), saying: "n\(index) has checked its log")
        shard(index) { machine, now, actions in machine.logChecked(now: now, into: &actions) }
    }

    /// The new damage in these segments. An open one is sealed first, so that its index names the slots.
    mutating func examine(_ segments: [UInt32], on index: Int) -> [LogCorruption] {
        let log: VirtualLog = nodes[index].disk.log
        var found: [LogCorruption] = []
        for segment in segments where log.unnoticedSegments.contains(segment) {
            if log.seal(segment) { sync(log.end, on: index) }
            found += journal.require(try log.examine(segment), .log, "n\(index) cannot scan its damaged log") ?? []
        }
        return found
    }

    // MARK: Telling

    /// Tells a starting machine of the damage that the replay has met, before it has a ring, as in production.
    mutating func reportDamage(atStart corruptions: [LogCorruption], on index: Int) {
        let node = nodes[index]
        node.disk.damage = DamageIndex()
        if node.foreignDirectory != .olderState { node.disk.damagedSlots = [] }
        if corruptions.contains(where: \.hasLostHeads) { damage.headsLost(on: index) }
        reportDamage(corruptions + examine(node.disk.log.takeFailedReads(), on: index), on: index)
        for other in nodes where other.index != index && corruptions.contains(where: \.hasLostHeads) {
            losses.blindedTogether(in: node.disk.damagedSlots.intersection(other.disk.damagedSlots))
        }
        beginPass(on: index)
    }

    mutating func reportDamage(_ corruptions: [LogCorruption], on index: Int) {
        guard !corruptions.isEmpty else { return }
        let node = nodes[index]
        node.disk.index.forget(corruptions)
        if mutant == .quarantineIgnored { return durability.checkKept("n\(index) serves without what was damaged") }
        let all: [Slot] = (0..<(node.control.record?.slots.count ?? 0)).map { Slot($0) }
        let (slots, whole) = node.disk.damage.damaged(corruptions, of: all)
        journal.note(
            .damaged, UInt64(index), UInt64(slots.count), UInt64(corruptions.count),
            saying: "n\(index) finds damage: \(corruptions)")
        node.disk.damagedSlots.formUnion(slots.map(\.slot))
        repaired(whole, on: index)
        let told: [SlotDamage] = slots.map { saboteur.tamper(with: $0) }
        shard(index) { machine, now, actions in machine.slotsDamaged(told, now: now, into: &actions) }
    }

    // MARK: Repairing

    /// A damaged slot is complete again, or the node does not own it any more.
    mutating func restored(_ slot: Slot, on index: Int) {
        let node = nodes[index]
        journal.note(.restored, UInt64(index), UInt64(slot.index), saying: "n\(index) has restored slot \(slot)")
        repaired(node.disk.damage.restored(slot), on: index)
        guard node.foreignDirectory == nil, node.disk.damagedSlots.remove(slot) != nil else { return }
        damage.checkFetched(slot, on: index)
        if node.disk.damagedSlots.isEmpty { durability.checkKept("n\(index) has restored the lost data of its disk") }
    }

    private mutating func repaired(_ segments: [UInt32], on index: Int) {
        for segment in segments { nodes[index].disk.log.repaired(segment: segment) }
        guard !segments.isEmpty else { return }
        cleanSoon(on: index)
    }

    mutating func rewind(_ index: Int, from old: Restoration?) {
        ask(.rewind(Rewind(at: operators.rewindTime(on: index)), from: old), at: index)
    }

    mutating func rewindWithoutLoss() {
        guard let index = operators.operatorsNode(in: agenda.anyRegion()) else { return }
        rewind(index, from: nodes[index].control.record?.restoration)
    }

    mutating func lost(_ loss: DataLoss, on index: Int) {
        journal.note(
            .lost, UInt64(index), UInt64(loss.messages.count), UInt64(loss.unknownSlots.count),
            saying: "n\(index) reports \(loss)")
        if let wrong = losses.reported(loss) { violate(.lossReports, "n\(index) \(wrong)") }
    }
}
