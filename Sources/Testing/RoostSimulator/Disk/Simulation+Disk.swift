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

    private mutating func syncTime(_ index: Int) -> TimeSpan {
        let most = UInt64(options.syncMilliseconds) * 1_000_000
        let span = TimeSpan(nanoseconds: 50_000 + random.next() % most)
        return now < nodes[index].disk.slowUntil ? span * Simulation.slowness : span
    }

    /// The time at which a sync that begins now is done: after all earlier ones.
    private mutating func syncEnd(_ index: Int) -> Instant {
        let done = max(now + syncTime(index), nodes[index].lastSync)
        nodes[index].lastSync = done
        return done
    }

    // MARK: Writing

    mutating func append(_ records: [LogRecord], isDurable: Bool, token: UInt64, on index: Int) {
        let node = nodes[index]
        // Also if the log refuses them: the replica already acts on these marks.
        checkWatermarks(records, on: index)
        checkFormats(records, on: index)
        if options.hasRegions { checkHomes(records, on: index) }
        guard !percent(options.refusedAppendsPercent) else {
            if !tamperWithRefusal(isDurable: isDurable, records: records.count, token: token, on: index) {
                // The refusal is reported at once, as in production, before the shard takes the next event.
                appendRefused(index, incarnation: node.incarnation, token: token)
            }
            return
        }
        let locations = node.disk.log.write(mutant == nil ? records : records.map { tamper(with: $0) })
        trace.note(
            now, .written, UInt64(index), token, UInt64(records.count),
            saying: "n\(index) logs \(records.map(Simulation.text)) at \(locations.map(\.segment))")
        if isDurable {
            let position = node.disk.log.end
            let done = syncEnd(index)
            if mutant == .answerBeforeSync || isEarlyMark(records) {
                eventQueue.add(
                    .written(node: index, incarnation: node.incarnation, token: token, locations: locations), at: now)
            }
            eventQueue.add(
                .synced(node: index, incarnation: node.incarnation, upTo: position, token: token, locations: locations),
                at: done)
        } else {
            eventQueue.add(
                .written(node: index, incarnation: node.incarnation, token: token, locations: locations),
                at: max(now + .milliseconds(1), node.lastSync))
        }
    }

    static func text(_ record: LogRecord) -> String {
        guard let (first, items) = record.contents else { return "what cannot be read" }
        return items.isEmpty ? "\(first)" : "\(first) with \(items)"
    }

    mutating func sync(_ position: VirtualLog.Position, on index: Int) {
        for stored in nodes[index].disk.log.sync(position) {
            let lost: [Address] = takeIntoIndex(stored, on: index)
            if stored.record.isBundle { checkRemoval(lost: lost, on: index, "synced a bundle") }
            checkSingleHomes(after: stored.record, on: index)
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
        if options.hasRegions, case .register(let key, _) = record { homeSynced(key, on: index) }
        return []
    }

    mutating func synced(
        _ index: Int, incarnation: Int, upTo position: VirtualLog.Position, token: UInt64, locations: [LogLocation]
    ) {
        guard nodes[index].isUp, nodes[index].incarnation == incarnation else { return }
        sync(position, on: index)
        trace.note(
            now, .synced, UInt64(index), UInt64(position.segment), UInt64(position.bytes), saying: "n\(index) synced")
        answered(locations, on: index)
        shard(index) { machine, now, actions in
            machine.appended(token, locations: locations, now: now, into: &actions)
        }
    }

    mutating func written(_ index: Int, incarnation: Int, token: UInt64, locations: [LogLocation]) {
        guard nodes[index].isUp, nodes[index].incarnation == incarnation else { return }
        answered(locations, on: index)
        shard(index) { machine, now, actions in
            machine.appended(token, locations: locations, now: now, into: &actions)
        }
    }

    private mutating func answered(_ locations: [LogLocation], on index: Int) {
        guard nodes[index].disk.log.answered(locations) else { return }
        eventQueue.add(.clean(node: index, incarnation: nodes[index].incarnation), at: now)
    }

    mutating func appendRefused(_ index: Int, incarnation: Int, token: UInt64) {
        guard nodes[index].isUp, nodes[index].incarnation == incarnation else { return }
        trace.note(now, .refused, UInt64(index), token, saying: "n\(index)'s log takes nothing more")
        shard(index) { machine, now, actions in machine.appendRefused(token, now: now, into: &actions) }
    }

    mutating func persist(_ record: EpochRecord, on index: Int) {
        let incarnation = nodes[index].incarnation
        if mutant == .ringBeforeSync {
            eventQueue.add(.ringSynced(node: index, incarnation: incarnation, record), at: now)
        } else {
            let done = syncEnd(index)
            eventQueue.add(.ringSynced(node: index, incarnation: incarnation, record), at: done)
        }
    }

    mutating func ringSynced(_ index: Int, incarnation: Int, _ record: EpochRecord) {
        guard nodes[index].isUp, nodes[index].incarnation == incarnation else { return }
        if mutant != .ringBeforeSync { nodes[index].disk.ring = record.encode() }
        control(index) { machine, now, actions in machine.persisted(record, now: now, into: &actions) }
    }

    mutating func persistVote(_ vote: EpochVote, token: UInt64, on index: Int) {
        let done = syncEnd(index)
        eventQueue.add(.voteSynced(node: index, incarnation: nodes[index].incarnation, vote, token: token), at: done)
    }

    mutating func voteSynced(_ index: Int, incarnation: Int, _ vote: EpochVote, token: UInt64) {
        guard nodes[index].isUp, nodes[index].incarnation == incarnation else { return }
        nodes[index].disk.vote = vote.encode()
        control(index) { machine, now, actions in machine.votePersisted(token, now: now, into: &actions) }
    }

    /// The vote with which a node starts.
    mutating func vote(on index: Int) -> EpochVote? {
        guard let bytes = nodes[index].disk.vote, mutant != .epochVoteForgotten else { return nil }
        do throws(ByteReaderError) {
            return try EpochVote(decoding: bytes)
        } catch {
            violate(.log, "n\(index) cannot read its own vote: \(error)")
            return nil
        }
    }

    // MARK: Reading

    mutating func read(_ locations: [LogLocation], token: UInt64, on index: Int) {
        var bodies: [[UInt8]?] = []
        for location in locations {
            let isReadable = !percent(options.unreadablePercent)
            var body = isReadable ? nodes[index].disk.log.body(at: location) : nil
            if body == nil, mutant == .unreadableIsEmpty { body = [] }
            bodies.append(body)
        }
        let unreadable = bodies.count { $0 == nil }
        trace.note(
            now, .read, UInt64(index), UInt64(bodies.count), UInt64(unreadable),
            saying: "n\(index) reads \(bodies.count) bodies from \(locations), \(unreadable) in vain")
        let span = syncTime(index)
        eventQueue.add(
            .read(node: index, incarnation: nodes[index].incarnation, token: token, bodies: bodies), at: now + span)
    }

    mutating func readDone(_ index: Int, incarnation: Int, token: UInt64, bodies: [[UInt8]?]) {
        guard nodes[index].isUp, nodes[index].incarnation == incarnation else { return }
        // The log reports damage before it answers the read.
        reportDamage(examine(nodes[index].disk.log.takeFailedReads(), on: index), on: index)
        shard(index) { machine, now, actions in machine.read(token, bodies: bodies, now: now, into: &actions) }
    }

    /// Replays the log at the start of a node. Returns the damaged parts.
    mutating func replay(on index: Int) -> [LogCorruption] {
        let node = nodes[index]
        var stored: [VirtualLog.Stored] = []
        var corruptions: [LogCorruption] = []
        do throws(LogError) {
            corruptions = try node.disk.log.recover { stored.append($0) }.corruptions
        } catch {
            violate(.log, "n\(index) cannot read its own log: \(error)")
        }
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
        guard !isForgotten(record), !isHiddenByBundle(record, on: index) else { return }
        if let observer, let ring = ring(on: index) {
            observer(.record(node.shard, record, at: stored.location, ring, now: clock(index)))
        }
        try node.shard.replay(
            slot: record.slot, kind: record.kind, head: record.head, bodyBytes: record.body.count, at: stored.location,
            readBundle: node.disk.log.body)
    }

    // MARK: Cleaning

    /// Begins to empty a segment if that is worthwhile.
    mutating func clean(on index: Int, incarnation: Int) {
        let node = nodes[index]
        guard node.isUp, node.incarnation == incarnation, node.disk.cleaning == nil,
            let victim = node.disk.log.victim(policy: Simulation.cleanerPolicy)
        else {
            return
        }
        // The cleaner does not read the header.
        guard !victim.damage.unnoticed.contains(where: { $0.upperBound > LogFormat.segmentHeaderBytes }) else {
            eventQueue.add(.clean(node: index, incarnation: incarnation), at: now)
            return reportDamage(examine([victim.name.number], on: index), on: index)
        }
        node.disk.cleaning = victim.name.number
        trace.note(
            now, .cleaned, UInt64(index), UInt64(victim.name.number),
            saying: "n\(index) empties \(victim.name): \(victim.deadBytes) of \(victim.accountedBytes) bytes are dead")
        if mutant == .cleanWithoutMoving {
            return delete(victim.name.number, on: index)
        }
        guard !victim.isGone else { return cleaned(victim.name.number, on: index) }
        let records: [StoredRecord] = victim.records.filter { node.disk.log.isWhole($0.location) }.compactMap {
            isOverlooked($0.record, on: index) ? nil : StoredRecord($0.record, at: $0.location)
        }
        shard(index) { machine, _, actions in machine.clean(segment: victim.name.number, records, into: &actions) }
    }

    /// The shard needs nothing in a segment any more. It is deleted once all records written so far are on stable
    /// storage.
    mutating func cleaned(_ segment: UInt32, on index: Int) {
        guard nodes[index].disk.cleaning == segment else { return }
        guard !nodes[index].disk.log.isUnderRepair(segment) else {
            nodes[index].disk.cleaning = nil
            return eventQueue.add(.clean(node: index, incarnation: nodes[index].incarnation), at: now)
        }
        let position = nodes[index].disk.log.end
        let done = syncEnd(index)
        eventQueue.add(
            .deletion(node: index, incarnation: nodes[index].incarnation, segment: segment, upTo: position), at: done)
    }

    mutating func deleteSegment(_ segment: UInt32, on index: Int, incarnation: Int, upTo position: VirtualLog.Position)
    {
        guard nodes[index].isUp, nodes[index].incarnation == incarnation else { return }
        sync(position, on: index)
        delete(segment, on: index)
    }

    private mutating func delete(_ segment: UInt32, on index: Int) {
        trace.note(now, .cleaned, UInt64(index), UInt64(segment), 1, saying: "n\(index) deletes segment \(segment)")
        nodes[index].disk.cleaning = nil
        nodes[index].disk.log.delete(segment: segment)
        eventQueue.add(.clean(node: index, incarnation: nodes[index].incarnation), at: now)
        checkRemoval(lost: nodes[index].disk.index.remove(segment: segment), on: index, "deleted a segment")
        if nodes[index].disk.rotten.contains(segment) { checkRepaired(on: index) }
    }
}
