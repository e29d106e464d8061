import RoostCore
import RoostNode

/// Liveness: after all faults have healed, all pending work gets done.
extension Simulation {
    /// Whether all work is done.
    var isDone: Bool {
        people.allSatisfy(isDone) && missingOnDevice == nil && unfinishedRing == nil && !accounts.isWaiting
            && nodes.allSatisfy { node in
                node.isUp
                    ? node.shard.counts.pendingMessages == node.shard.counts.strayMessages
                        && node.shard.counts.fullyAckedMessages == 0
                    : node.incarnation == 0 || node.isRemoved || node.isLost || node.foreignDirectory == .clone
            } && untoldEnd == nil && groupLoad.open.isEmpty && !relations.isWaiting
            && !handleLoad.isBusy && !chainLoad.isBusy && unfinishedGroup == nil && unequalCopies == nil
            && uncleanDisk == nil && isUpgraded && unfinishedMove == nil && unrepairedDisk == nil && hiddenLoss == nil
    }

    private func isDone(_ person: Person) -> Bool {
        person.left == 0 && person.groupLeft == 0
            && person.groupOutbox.allSatisfy { $0.sentUpTo == $0.produced }
            && person.outbox.allSatisfy { stream in
                let (stored, reported) = due(stream, of: person)
                return stream.sentUpTo == stream.produced && self.stored(stream, of: person) >= stored
                    && stream.deliveredUpTo >= reported && stream.readUpTo >= readDue(stream, of: person)
            }
    }

    private func stored(_ stream: Person.Outbox, of person: Person) -> StreamNumber {
        let key = person.streamKey
        return max(people[stream.to].watermarks[key] ?? 0, people[stream.to].missed[key] ?? 0)
    }

    /// The numbers up to which the reader must have stored a stream and the sender must know it: normally the end of
    /// the stream. If the stream lost its majority: what the remaining owner had, and everything that was `sent` since.
    private func due(_ stream: Person.Outbox, of person: Person) -> (stored: StreamNumber, reported: StreamNumber) {
        // A removed device gets no receipts.
        let flow = RunRecord.Stream(sender: person.index, reader: stream.to)
        let last = lastDue(flow, upTo: stream.sentUpTo)
        if person.revocation != .none { return (last, 0) }
        if let before = record.sentAtLoss[flow] {
            let sent = record.sent[flow] ?? 0
            return (max(record.kept[flow]?.max() ?? 0, sent > before ? sent : 0), 0)
        }
        return (
            last, record.withoutMajority.contains(slot(of: person.name)) || !isNotified(person, of: stream) ? 0 : last
        )
    }

    /// Whether a sender learns in the end what its reader has stored. It can at least ask, if the reader shows its
    /// presence by then.
    private func isNotified(_ person: Person, of stream: Person.Outbox) -> Bool {
        isShown(stream.to, to: person.index)
    }

    /// The number up to which a sender must know that a stream was read, if both share read receipts.
    private func readDue(_ stream: Person.Outbox, of person: Person) -> StreamNumber {
        let isBlocked = relations.everBlocked.contains(.init(owner: stream.to, other: first(of: person.index)))
        guard Simulation.sharesReads(first(of: person.index)), Simulation.sharesReads(stream.to), !isBlocked else {
            return 0
        }
        return due(stream, of: person).reported
    }

    /// Messages that wait behind one without `sent` for longer than the run. A hostile client does not resend that
    /// one. Nor does a person whom a group has refused.
    private func abandonedMessages(in shard: ShardMachine) -> Int {
        guard options.gapSeconds == 0 else { return 0 }
        var count = hostileClients.reduce(0) { $0 + shard.messagesBehindGaps(from: $1.user) }
        for person in people {
            for outbox in person.groupOutbox where outbox.refusals > 0 {
                count += shard.messagesBehindGaps(from: person.user, to: groupLoad.groups[outbox.group].address)
            }
        }
        return count
    }

    /// Checks the state at the end of a run.
    mutating func checkEnd() {
        if let unfinishedMove { violate(.homes, unfinishedMove) }
        for person in people {
            for stream in person.outbox { check(stream, of: person) }
        }
        for node in nodes where node.isUp {
            let abandoned = abandonedMessages(in: node.shard)
            guard node.shard.counts.pendingMessages > node.shard.counts.strayMessages + abandoned else { continue }
            violate(.liveness, "n\(node.index) still keeps \(node.shard.counts.pendingMessages) messages")
        }
        for node in nodes where node.isUp && node.shard.counts.fullyAckedMessages > 0 {
            violate(
                .liveness,
                "n\(node.index) still keeps \(node.shard.counts.fullyAckedMessages) messages that every device has stored"
            )
        }
        if let unrepairedDisk { violate(.repaired, unrepairedDisk) }
        if let hiddenLoss { violate(.lossReports, hiddenLoss) }
        if let untoldEnd { violate(.expiry, untoldEnd) }
        if let missingOnDevice { violate(.liveness, missingOnDevice) }
        if let unfinishedRing { violate(.liveness, unfinishedRing) }
        if !isUpgraded { violate(.liveness, "the upgrade never became final") }
        if let unequalCopies { violate(.copies, unequalCopies) }
        if let uncleanDisk { violate(.diskUse, uncleanDisk) }
        if accounts.isWaiting { violate(.liveness, "an account operation was never answered") }
        for person in people {
            for outbox in person.groupOutbox where outbox.sentUpTo < outbox.produced {
                violate(
                    .liveness,
                    "\(person.name) wrote \(outbox.produced) messages to group \(outbox.group), only \(outbox.sentUpTo) are sent"
                )
            }
        }
        if relations.isWaiting { violate(.liveness, "a change of contacts, blocks or erasures was never confirmed") }
        if handleLoad.isBusy { violate(.liveness, "a request for a handle was never answered") }
        if chainLoad.isBusy { violate(.liveness, "a request for a device chain was never answered") }
        if !groupLoad.open.isEmpty { violate(.liveness, "a change of a group was never answered") }
        checkGroups()
        checkRegisters()
    }

    private mutating func check(_ stream: Person.Outbox, of person: Person) {
        let reader = people[stream.to]
        if stream.sentUpTo < stream.produced {
            violate(
                .liveness,
                "\(person.name) wrote \(stream.produced) messages to \(reader.name), only \(stream.sentUpTo) are sent")
        }
        let stored = stored(stream, of: person)
        let due = due(stream, of: person)
        if stored < due.stored {
            violate(
                .liveness, "\(reader.name) has stored \(stored) of \(due.stored) messages sent by \(person.name)")
        }
        if stream.deliveredUpTo < due.reported {
            violate(
                .liveness,
                "\(person.name) was told of \(stream.deliveredUpTo) of \(stream.sentUpTo) deliveries to \(reader.name)")
        }
        if stream.readUpTo < readDue(stream, of: person) {
            violate(
                .liveness,
                "\(person.name) was told that \(reader.name) has read \(stream.readUpTo) of \(stream.sentUpTo)")
        }
    }

    private mutating func checkRegisters() {
        for key in Set(accounts.operations.map(\.key)).sorted() {
            let history = accounts.operations.filter { $0.key == key && !$0.isSkipped }
            var search = Linearizability(history)
            guard !search.hasOrder() else { continue }
            let lines = history.map(\.line).joined(separator: "; ")
            violate(.registers, "no order of the operations on \(key) explains their answers: \(lines)")
        }
    }
}
