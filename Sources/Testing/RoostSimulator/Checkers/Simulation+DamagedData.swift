import RoostConsensus
import RoostCore
import RoostNode
import RoostRing
import RoostServerCore

/// Gives ``RepairCheck`` and ``LossCheck`` the facts of the run.
extension Simulation {
    /// A message that its sender has written and its reader still needs.
    struct WaitingMessage {
        let message: DiskIndex.Message
        let isSent: Bool
    }

    /// Accounts that nobody uses, so that a run can go on without them.
    var bystanders: [UserName] { options.ruins > 0 ? (0..<3).compactMap { UserName("bystander-\($0)") } : [] }

    func message(_ number: StreamNumber, of stream: RunRecord.Stream) -> DiskIndex.Message {
        DiskIndex.Message(recipient: people[stream.reader].user, key: people[stream.sender].streamKey, number: number)
    }

    var waitingMessages: [WaitingMessage] {
        var waiting: [WaitingMessage] = []
        for person in people {
            for outbox in person.outbox {
                let stream = RunRecord.Stream(sender: person.index, reader: outbox.to)
                let done: StreamNumber = doneUpTo(person.streamKey, reader: outbox.to)
                guard done < outbox.written else { continue }
                for number in done.next...outbox.written where !isWaived(stream, number) {
                    let isSent: Bool = number <= record.sent[stream] ?? 0
                    waiting.append(WaitingMessage(message: message(number, of: stream), isSent: isSent))
                }
            }
        }
        return waiting
    }

    private func currentOwners(of address: Address) -> [Int] {
        homeRing(of: address).map { $0.owners(of: $0.slot(of: address)).current.compactMap { places[$0] } } ?? []
    }

    private func hasWholeCopy(of message: DiskIndex.Message, except index: Int? = nil) -> Bool {
        currentOwners(of: message.recipient).contains { $0 != index && nodes[$0].disk.holdsWhole(message) }
    }

    // MARK: Damage

    /// From now on, owners may know less of any stream than was `sent`.
    mutating func leavePromises() {
        losses.leavePromises()
        record.withoutMajority = Set((0..<options.slots).map { Slot($0) })
    }

    mutating func noteHits(on hit: [WaitingMessage], of index: Int) {
        let isChanging: Bool = epochs[region(of: index)].record?.isAtRest == false
        for waiting in hit {
            let wasLast: Bool = !hasWholeCopy(of: waiting.message, except: index)
            losses.hit(waiting.message, isSent: waiting.isSent, wasLastCopy: wasLast, isRingChanging: isChanging)
            guard waiting.isSent, currentOwners(of: waiting.message.recipient).contains(index) else { continue }
            repairs.owe(waiting.message, on: index)
        }
    }

    mutating func noteDebts(after injury: Injury, had before: DiskFacts, on index: Int) {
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
            let owners: [Int] = currentOwners(of: name.whole)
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

    mutating func noteRingForLosses(_ ring: EpochRecord) {
        guard losses.isBeyondPromises else { return }
        let bare: [DiskIndex.Message] = waitingMessages.map(\.message).filter { !hasWholeCopy(of: $0) }
        losses.ringChanged(isAtRest: ring.isAtRest, withoutCopy: bare)
    }

    // MARK: Repairs

    /// A node calls a slot restored.
    mutating func checkFetched(_ slot: Slot, on index: Int) {
        let node = nodes[index]
        guard let ring = node.table, ring.contains(slot), ring.owners(of: slot).isCurrent(node.id) else { return }
        for message in repairs.owedMessages(on: index) where ring.slot(of: message.recipient) == slot {
            guard !node.disk.index.holds(message), !losses.mayBeLost(message),
                currentOwners(of: message.recipient).contains(index),
                waitingMessages.contains(where: { $0.message == message })
            else { continue }
            return violate(.repaired, "n\(index) calls slot \(slot) restored, and lacks \(message)")
        }
    }

    /// A node has deleted a damaged segment.
    mutating func checkRepaired(on index: Int) {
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
    var hiddenLoss: String? {
        guard losses.isBeyondPromises else { return nil }
        for account in bystanders.map({ Address($0) })
        where !losses.isReported(account: account, in: slot(of: account.text)) {
            guard currentOwners(of: account).allSatisfy({ nodes[$0].disk.index.register(account).value.isEmpty })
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
        let (stream, reader) = (RunRecord.Stream(sender: sender.index, reader: outbox.to), people[outbox.to])
        for number in stride(from: 1 as StreamNumber, through: outbox.sentUpTo, by: 1) {
            let isPassed: Bool = record.reportedLost[stream]?.contains(number) == true
            guard losses.mayBeLost(message(number, of: stream)),
                isPassed || number > reader.watermarks[sender.streamKey] ?? 0
            else { continue }
            let name: String = "\(sender.name) → \(reader.name) \(number)"
            guard losses.isReported(from: sender.user, to: reader.user, in: slot(of: reader.name)) else {
                return "\(name) is lost, and no node has reported that"
            }
            guard losses.isNoticeDue(isBeforeOthers: isPassed), isAlwaysShown(outbox.to, to: sender.index),
                !outbox.expired.contains(number)
            else { continue }
            return "\(name) is lost, and its sender was not told"
        }
        return nil
    }
}
