import RoostConsensus
import RoostCore
import RoostNode
import RoostRing

/// Repairs bring back what damage has taken, and nodes report what they cannot bring back.
package final class DamageCheck: Checker {
    let scene: Scene
    private let losses: LossCheck
    private let durability: DurabilityCheck
    private var repairs = RepairCheck()

    package init(scene: Scene, losses: LossCheck, durability: DurabilityCheck) {
        (self.scene, self.losses, self.durability) = (scene, losses, durability)
    }

    func adopted(_ ring: RingTable, on index: Int) { repairs.adopted(ring, by: nodes[index].id, on: index) }

    /// A start has not replayed some records.
    func headsLost(on index: Int) {
        repairs.headsLost(on: index)
        losses.headsLost()
    }

    func noteHits(on hit: [WaitingMessage], of index: Int) {
        let isChanging: Bool = nodes.epochs[nodes.region(of: index)].record?.isAtRest == false
        for waiting in hit {
            let wasLast: Bool = !nodes.hasWholeCopy(of: waiting.message, except: index)
            losses.hit(waiting.message, isSent: waiting.isSent, wasLastCopy: wasLast, isRingChanging: isChanging)
            guard waiting.isSent, nodes.currentOwners(of: waiting.message.recipient).contains(index) else { continue }
            repairs.owe(waiting.message, on: index)
        }
    }

    func noteDebts(after injury: Injury, had before: DiskFacts, on index: Int) {
        // A user who moves to another region takes its records along.
        guard !options.hasRegions else { return }
        let node = nodes[index]
        if injury.records.contains(where: \.record.isBundle) { repairs.headsLost(on: index) }
        let live: [DiskFacts.Name] = injury.records.compactMap { stored in
            guard let record = stored.record.contents?.record, let fact = DiskFacts.fact(of: record) else { return nil }
            return node.shard.isLive(record, at: stored.location) ? fact.name : nil
        }
        var others: [Int: DiskFacts] = [:]
        for name in before.lowered(in: DiskFacts(node.disk.log)) where isKeptForGood(name) {
            let owners: [Int] = nodes.currentOwners(of: name.whole)
            guard owners.contains(index) else { continue }
            var shared = DiskFacts.Level()
            for other in owners where other != index {
                let facts: DiskFacts = others[other] ?? DiskFacts(nodes[other].disk.log)
                others[other] = facts
                shared = max(shared, min(before[name], facts[name]))
            }
            let known: DiskFacts.Level = live.contains(name) ? before[name] : DiskFacts.Level()
            repairs.owe(name, RepairCheck.Debt(known: known, shared: shared), on: index)
        }
    }

    /// Owners forget the marks of removed devices and of former members, and those that hostile clients pile up.
    private func isKeptForGood(_ name: DiskFacts.Name) -> Bool {
        func isFirstDevice(_ device: DeviceID) -> Bool { people.contains { $0.device == device && $0.first == nil } }
        switch name {
        case .register: return true
        case .receipt(_, let key, _): return !key.isCopy && isFirstDevice(key.device)
        case .watermark(let user, let key, let reader):
            return !user.isGroup && !key.isCopy && isFirstDevice(key.device)
                && reader.device.map(isFirstDevice) != false
        }
    }

    func noteRingForLosses(_ ring: EpochRecord) {
        guard losses.isBeyondPromises else { return }
        let bare: [DiskIndex.Message] = durability.waitingMessages.map(\.message).filter { !nodes.hasWholeCopy(of: $0) }
        losses.ringChanged(isAtRest: ring.isAtRest, withoutCopy: bare)
    }

    // MARK: Repairs

    /// A node calls a slot restored.
    func checkFetched(_ slot: Slot, on index: Int) {
        let node = nodes[index]
        guard let ring = node.table, ring.contains(slot), ring.owners(of: slot).isCurrent(node.id) else { return }
        for message in repairs.owedMessages(on: index) where ring.slot(of: message.recipient) == slot {
            guard !node.disk.index.holds(message), !losses.mayBeLost(message),
                nodes.currentOwners(of: message.recipient).contains(index),
                durability.waitingMessages.contains(where: { $0.message == message })
            else { continue }
            return violate(.repaired, "n\(index) calls slot \(slot) restored, and lacks \(message)")
        }
    }

    /// A node has deleted a damaged segment.
    func checkRepaired(on index: Int) {
        let node = nodes[index]
        guard node.disk.log.isWhole, node.foreignDirectory == nil,
            let open = repairs.settle(
                on: index, with: DiskFacts(node.disk.log), areOthersWhole: !losses.isBeyondPromises)
        else { return }
        violate(.repaired, "n\(index) has deleted its damaged segments, and a start would find \(open)")
    }

    // MARK: The end

    var unrepairedDisk: String? {
        nodes.first { $0.isUp && !$0.disk.log.isWhole }.map { "n\($0.index) still has a damaged segment" }
    }

    /// The first loss that no node has reported, or of which the sender was not told.
    package var hiddenLoss: String? {
        guard losses.isBeyondPromises else { return nil }
        for account in options.bystanders.map({ Address($0) })
        where !losses.isReported(account: account, in: options.slot(of: account.text)) {
            guard nodes.currentOwners(of: account).allSatisfy({ nodes[$0].disk.index.register(account).value.isEmpty })
            else { continue }
            return "\(account) is lost, and no node has reported that"
        }
        for person in people {
            for outbox in person.outbox {
                if let hidden = hiddenLoss(in: outbox, of: person) { return hidden }
            }
        }
        return nil
    }

    private func hiddenLoss(in outbox: Person.Outbox, of sender: Person) -> String? {
        let (stream, reader) = (PersonStream(sender: sender.index, reader: outbox.to), people[outbox.to])
        for number in stride(from: 1 as StreamNumber, through: outbox.sentUpTo, by: 1) {
            let isPassed: Bool = durability.isReportedLost(number, of: stream)
            guard losses.mayBeLost(people.message(number, of: stream)),
                isPassed || number > reader.watermarks[sender.streamKey] ?? 0
            else { continue }
            let name: String = "\(sender.name) → \(reader.name) \(number)"
            guard losses.isReported(from: sender.user, to: reader.user, in: options.slot(of: reader.name)) else {
                return "\(name) is lost, and no node has reported that"
            }
            guard losses.isNoticeDue(isBeforeOthers: isPassed), visibility.isAlwaysShown(outbox.to, to: sender.index),
                !outbox.expired.contains(number)
            else { continue }
            return "\(name) is lost, and its sender was not told"
        }
        return nil
    }
}
