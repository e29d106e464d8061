import RoostCore
import RoostLog
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore

/// Disks damage synced bytes, of running and of stopped nodes. Nobody is told.
extension Simulation {
    /// How often a hit is drawn again because the first one is not allowed.
    private static let drawsMax: Int = 8
    private static let retryInterval = TimeSpan.milliseconds(500)

    /// Damages a log, often where a message waits. Only a ruinous hit may take a last copy, and half of those hit all
    /// copies of their message.
    mutating func rot(_ index: Int, isRuinous: Bool) {
        guard isFaulty else { return }
        let held = durability.waitingMessages.map(\.message).filter { nodes[index].disk.holdsWhole($0) }
        let aim: DiskIndex.Message? = damageRandom.below(3) == 0 ? nil : held.randomElement(using: &damageRandom)
        guard hit(index, at: aim, isRuinous: isRuinous) else {
            let again = Fault.bitRot(node: damageRandom.below(options.machines), isRuinous: isRuinous)
            return agenda.add(.fault(again), at: now + Simulation.retryInterval)
        }
        guard isRuinous, let aim, damageRandom.below(2) == 0 else { return }
        for other in nodes.indices where other != index && nodes[other].disk.holdsWhole(aim) {
            _ = hit(other, at: aim, isRuinous: true)
        }
    }

    private mutating func hit(_ index: Int, at aim: DiskIndex.Message?, isRuinous: Bool) -> Bool {
        let node = nodes[index]
        let isSafe: Bool = nodes.mayDamage(index)
        guard isSafe || isRuinous, !node.isLost, !node.isRemoved, node.foreignDirectory == nil else { return false }
        let place: LogLocation? = aim.flatMap { node.disk.index.places(of: $0).last }
        for _ in 0..<Simulation.drawsMax {
            guard let injury = Injury(to: node.disk.log, at: place, random: &damageRandom) else { return false }
            guard isSafe || !injury.records.contains(where: isOfPerson) else { continue }
            if !isSafe { durability.leavePromises() }
            inflict(injury, on: index)
            return true
        }
        return false
    }

    /// Whether a record has the account of somebody who chats. Such people must be able to log in until the end.
    private func isOfPerson(_ stored: VirtualLog.Stored) -> Bool {
        switch stored.record.contents?.record {
        case .register(let key, _): people.contains { $0.user == key.whole }
        case .bundle(let head): people.contains { $0.user == head.whole }
        default: false
        }
    }

    private mutating func inflict(_ injury: Injury, on index: Int) {
        let node = nodes[index]
        journal.note(
            .rotten, UInt64(index), UInt64(injury.segment), UInt64(injury.records.count),
            saying: "n\(index)'s disk damages segment \(injury.segment), \(injury.kind) \(injury.ranges): "
                + "\(injury.records.map { Simulation.text($0.record) })")
        let held: [WaitingMessage] = durability.waitingMessages.filter { node.disk.holdsWhole($0.message) }
        // A cancelled eviction leaves a second copy, of which the running node knows nothing.
        let used: [DiskIndex.Message] = injury.records.compactMap { stored in
            guard case .message(let head) = stored.record.contents?.record,
                node.shard.isLive(.message(head), at: stored.location)
            else { return nil }
            return DiskIndex.Message(recipient: head.recipient, key: head.key, number: head.number)
        }
        let facts = DiskFacts(node.disk.log)
        node.disk.rotten.insert(injury.segment)
        do throws(LogError) {
            try node.disk.log.suffer(injury, random: &damageRandom)
        } catch {
            return violate(.log, "n\(index) cannot scan its damaged log: \(error)")
        }
        record.injuries += 1
        damage.noteHits(on: held.filter { !node.disk.holdsWhole($0.message) || used.contains($0.message) }, of: index)
        damage.noteDebts(after: injury, had: facts, on: index)
        durability.checkKept("n\(index)'s disk has damaged segment \(injury.segment)")
        if damageRandom.below(3) == 0 { crash(index) } else { beginPass(on: index) }
    }
}
