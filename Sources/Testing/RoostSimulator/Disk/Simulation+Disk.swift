import RoostControl
import RoostCore
import RoostLog
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore

extension Simulation {
    /// The factor by which a sync of a slow disk is slower.
    private static let slowness: UInt64 = 40
    private static let cleanerPolicy = CleanerPolicy()

    private func syncTime(_ index: Int) -> TimeSpan {
        let most = UInt64(options.syncMilliseconds) * 1_000_000
        let span = TimeSpan(nanoseconds: 50_000 + random.next() % most)
        return now < nodes[index].disk.slowUntil ? span * Simulation.slowness : span
    }

    /// The time at which a sync that begins now is done: after all earlier ones.
    func syncEnd(_ index: Int) -> Instant {
        let done = max(now + syncTime(index), nodes[index].lastSync)
        nodes[index].lastSync = done
        return done
    }

    // MARK: Writing

    mutating func append(_ records: [LogRecord], isDurable: Bool, token: UInt64, on index: Int) {
        let node = nodes[index]
        // Also if the log refuses them: the replica already acts on these marks.
        watermarks.checkWatermarks(records, on: index)
        if !nodes.isUpgraded { wire.checkFormats(records, on: index) }
        if options.hasRegions {
            homeCheck.checkHomes(records, on: index) { user, region in
                consent.moved(user)
                durability.checkKept("\(user) is at home in region \(region)")
            }
        }
        guard !agenda.percent(options.refusedAppendsPercent) else {
            if !saboteur.tamperWithRefusal(isDurable: isDurable, records: records.count, token: token, on: index) {
                // The refusal is reported at once, as in production, before the shard takes the next event.
                journal.note(.refused, UInt64(index), token, saying: "n\(index)'s log takes nothing more")
                shard(index) { machine, now, actions in machine.appendRefused(token, now: now, into: &actions) }
            }
            return
        }
        let locations = node.disk.log.write(mutant == nil ? records : records.map { saboteur.tamper(with: $0) })
        journal.note(
            .written, UInt64(index), token, UInt64(records.count),
            saying: "n\(index) logs \(records.map(Simulation.text)) at \(locations.map(\.segment))")
        let written = ProcessEvent.written(token: token, locations: locations)
        guard isDurable else { return agenda.add(written, on: node, at: max(now + .milliseconds(1), node.lastSync)) }
        if mutant == .answerBeforeSync || saboteur.isEarlyMark(records) { agenda.add(written, on: node, at: now) }
        agenda.add(.synced(upTo: node.disk.log.end, token: token, locations: locations), on: node, at: syncEnd(index))
    }

    static func text(_ record: LogRecord) -> String {
        guard let (first, items) = record.contents else { return "what cannot be read" }
        return items.isEmpty ? "\(first)" : "\(first) with \(items)"
    }

    mutating func sync(_ position: VirtualLog.Position, on index: Int) {
        for stored in nodes[index].disk.log.sync(position) {
            let lost: [Address] = takeIntoIndex(stored, on: index)
            if stored.record.isBundle { durability.checkRemoval(lost: lost, on: index, "synced a bundle") }
            homeCheck.checkSingleHomes(after: stored.record, on: index)
        }
    }

    /// Returns the registers that the record sets back.
    @discardableResult
    private mutating func takeIntoIndex(_ stored: VirtualLog.Stored, on index: Int) -> [Address] {
        guard let (record, items) = stored.record.contents else {
            violate(.log, "n\(index) logged a record that it cannot read")
            return []
        }
        if case .bundle(let head) = record { return nodes[index].disk.index.add(head, items, at: stored.location) }
        nodes[index].disk.index.add(record, at: stored.location)
        if options.hasRegions, case .register(let key, _) = record { homeCheck.homeSynced(key, on: index) }
        return []
    }

    mutating func written(_ index: Int, token: UInt64, locations: [LogLocation]) {
        if nodes[index].disk.log.answered(locations) { cleanSoon(on: index) }
        shard(index) { machine, now, actions in
            machine.appended(token, locations: locations, now: now, into: &actions)
        }
    }

    /// The vote with which a node starts.
    mutating func vote(on index: Int) -> EpochVote? {
        guard let bytes = nodes[index].disk.vote, mutant != .epochVoteForgotten else { return nil }
        return journal.require(try EpochVote(decoding: bytes), .log, "n\(index) cannot read its own vote")
    }

    // MARK: Reading

    mutating func read(_ locations: [LogLocation], token: UInt64, on index: Int) {
        var bodies: [[UInt8]?] = []
        for location in locations {
            let isReadable = !agenda.percent(options.unreadablePercent)
            var body = isReadable ? nodes[index].disk.log.body(at: location) : nil
            if body == nil, mutant == .unreadableIsEmpty { body = [] }
            bodies.append(body)
        }
        let unreadable = bodies.count { $0 == nil }
        journal.note(
            .read, UInt64(index), UInt64(bodies.count), UInt64(unreadable),
            saying: "n\(index) reads \(bodies.count) bodies from \(locations), \(unreadable) in vain")
        agenda.add(.read(token: token, bodies: bodies), on: nodes[index], at: now + syncTime(index))
    }

    /// Replays the log at the start of a node. Returns the damaged parts.
    mutating func replay(on index: Int) -> [LogCorruption] {
        let node = nodes[index]
        var stored: [VirtualLog.Stored] = []
        let found = journal.require(
            try node.disk.log.recover { stored.append($0) }, .log, "n\(index) cannot read its own log")
        let corruptions: [LogCorruption] = found ?? []
        for corruption in corruptions where !node.disk.rotten.contains(corruption.segment) {
            violate(.log, "n\(index) treats a torn write as damage: \(corruption)")
        }
        if corruptions.contains(where: \.hasLostHeads) { node.disk.index = DiskIndex() }
        node.disk.index.beginReplay()
        do throws(ByteReaderError) {
            for bundle in stored where bundle.record.isBundle {
                try node.shard.preview(
                    slot: bundle.record.slot, kind: bundle.record.kind, head: bundle.record.head,
                    bodyBytes: bundle.record.body.count, at: bundle.location)
            }
            for stored in stored { try replay(stored, on: index) }
        } catch {
            violate(.log, "n\(index) cannot read its own log: \(error)")
        }
        return corruptions
    }

    private mutating func replay(_ stored: VirtualLog.Stored, on index: Int) throws(ByteReaderError) {
        let (node, record) = (nodes[index], stored.record)
        takeIntoIndex(stored, on: index)
        if mutant == .votesForgotten, record.kind == ReplicaRecord.Kind.register.rawValue { return }
        guard !saboteur.isForgotten(record), !saboteur.isHiddenByBundle(record, on: index) else { return }
        if let observer, let ring = ring(on: index) {
            observer(.record(node.shard, record, at: stored.location, ring, now: clock(index)))
        }
        try node.shard.replay(
            slot: record.slot, kind: record.kind, head: record.head, bodyBytes: record.body.count, at: stored.location,
            readBundle: node.disk.log.body)
    }

    // MARK: Cleaning

    func cleanSoon(on index: Int) { agenda.add(.clean, on: nodes[index], at: now) }

    /// Begins to empty a segment if that is worthwhile.
    mutating func clean(on index: Int) {
        let node = nodes[index]
        guard node.disk.cleaning == nil, let victim = node.disk.log.victim(policy: Simulation.cleanerPolicy)
        else { return }
        // The cleaner does not read the header.
        guard !victim.damage.unnoticed.contains(where: { $0.upperBound > LogFormat.segmentHeaderBytes }) else {
            cleanSoon(on: index)
            return reportDamage(examine([victim.name.number], on: index), on: index)
        }
        node.disk.cleaning = victim.name.number
        journal.note(
            .cleaned, UInt64(index), UInt64(victim.name.number),
            saying: "n\(index) empties \(victim.name): \(victim.deadBytes) of \(victim.accountedBytes) bytes are dead")
        if mutant == .cleanWithoutMoving { return delete(victim.name.number, on: index) }
        guard !victim.isGone else { return cleaned(victim.name.number, on: index) }
        let records: [StoredRecord] = victim.records.filter { node.disk.log.isWhole($0.location) }.compactMap {
            saboteur.isOverlooked($0.record, on: index) ? nil : StoredRecord($0.record, at: $0.location)
        }
        shard(index) { machine, _, actions in machine.clean(segment: victim.name.number, records, into: &actions) }
    }

    /// The shard needs nothing in a segment any more. It is deleted once all records written so far are on stable
    /// storage.
    mutating func cleaned(_ segment: UInt32, on index: Int) {
        guard nodes[index].disk.cleaning == segment else { return }
        guard !nodes[index].disk.log.isUnderRepair(segment) else {
            nodes[index].disk.cleaning = nil
            return cleanSoon(on: index)
        }
        agenda.add(.deletion(segment: segment, upTo: nodes[index].disk.log.end), on: nodes[index], at: syncEnd(index))
    }

    mutating func delete(_ segment: UInt32, on index: Int) {
        journal.note(.cleaned, UInt64(index), UInt64(segment), 1, saying: "n\(index) deletes segment \(segment)")
        nodes[index].disk.cleaning = nil
        nodes[index].disk.log.delete(segment: segment)
        cleanSoon(on: index)
        durability.checkRemoval(lost: nodes[index].disk.index.remove(segment: segment), on: index, "deleted a segment")
        if nodes[index].disk.rotten.contains(segment) { damage.checkRepaired(on: index) }
    }
}
