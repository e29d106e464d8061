import OrderedCollections
import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRing
import RoostServerCore

extension ReplicaMachine {
    /// Empties a segment: logs this shard's live records again, together with the marks that made other records dead.
    mutating func clean(segment: UInt32, _ records: [StoredRecord], into actions: inout [ShardAction]) {
        var found = records.compactMap { FoundRecord($0) }
        var unpacked: [Whole] = []
        if cache.isActive {
            guard admit(.clean(segment: segment, records), about: wholesNeeded(toClean: found), into: &actions) else {
                return
            }
            (found, unpacked) = unpackLoaded(found)
        }
        var moved: [ReplicaRecord] = []
        var copies: [LogRecord] = []
        // A segment may hold the same mark twice, and both would look live.
        var marks: Set<Mark> = []
        var keys: Set<Address> = []
        var restored: Set<Slot> = []
        for stored in found {
            var record = stored.record
            if case .fanOut = record { shared[stored.location]?.takesGuests = false }
            // The new record of a body in this segment names its guests.
            if case .sharing(_, let body) = record, body.segment == segment { continue }
            guard isLive(record, of: stored.slot, at: stored.location) else { continue }
            if let mark = Mark(record), !marks.insert(mark).inserted { continue }
            switch record {
            case .register(let key, _):
                guard keys.insert(key).inserted else { continue }
            case .restored(let slot, _):
                guard restored.insert(slot).inserted else { continue }
                record = .restored(slot, repairedParts(of: slot))
            case .receipt(let receipt):
                // More devices may know it by now.
                if let latest = logged(receipt) { record = .receipt(latest) }
            case .fanOut(let head):
                record = .fanOut(stillNeeded(head, at: stored.location))
            case .bundle(let head):
                bundles[head.whole, in: stored.slot]?.state = .moving
            case .message, .watermark, .merged, .lost, .lastSeen, .sharing:
                break
            }
            moved.append(record)
            copies.append(record.logRecord(slot: stored.slot, body: stored.body))
        }
        for (record, logRecord) in takeStalledMarks() where Mark(record).map(marks.contains) != true {
            moved.append(record)
            copies.append(logRecord)
        }
        let relocation = Relocation(records: moved, copies: copies, segment: segment, unpacked: unpacked)
        guard !copies.isEmpty else { return relocationDurable(relocation, locations: [], into: &actions) }
        append(relocation, into: &actions)
    }

    mutating func append(_ relocation: Relocation, into actions: inout [ShardAction]) {
        let token = newToken()
        appends[token] = .moved(relocation)
        actions.append(.append(relocation.copies, isDurable: true, token: token))
    }

    func isLive(_ record: ReplicaRecord, of slot: Slot?, at location: LogLocation) -> Bool {
        switch record {
        case .bundle(let head):
            return (slot ?? ring?.slot(of: head.whole)).flatMap { bundles[head.whole, in: $0] }?.location == location
        case .sharing(let head, let body):
            return isLive(guest: head, of: body, in: location.segment)
        case .message(let head):
            return stream(head.key, of: head.recipient)?.entry(head.number)?.location == location
        case .watermark(let watermark):
            let stream = stream(watermark.key, of: watermark.user)
            return stream?.watermarks.contains {
                $0.reader == watermark.reader && $0.upTo == watermark.upTo && $0.segment == location.segment
            } ?? false
        case .receipt(let receipt):
            let key = ReceiptTable.Key(stream: receipt.key, reader: receipt.reader)
            guard let index = entries.index(forKey: receipt.user) else { return false }
            return entries.values[index].mailbox.receipts.isLive(key, receipt.progress, in: location.segment)
        case .register(let key, let state):
            return registers[key].map { $0.durable == state && $0.segment == location.segment } ?? false
        case .lastSeen(let user, let time):
            return entries[user]?.lastSeen.isLive(time, in: location.segment) ?? false
        case .merged:
            return false
        case .restored(let slot, _):
            return repairs[slot]?.segment == location.segment
        case .lost(let loss):
            let lost = stream(loss.key, of: loss.user)?.lost
            return lost?.contains {
                $0.from == loss.from && $0.upTo == loss.upTo && $0.segment == location.segment
            } ?? false
        case .fanOut(let head):
            return !stillNeeded(head, at: location).recipients.isEmpty
        }
    }

    /// Reports that this shard no longer needs a segment, and forgets the damage in it.
    private mutating func cleaned(_ segment: UInt32, into actions: inout [ShardAction]) {
        forgetDamage(in: segment)
        flushFreed(into: &actions)
        actions.append(.cleaned(segment: segment))
    }

    /// Completes the emptying of a segment: the copies of its live records are durable elsewhere.
    mutating func relocationDurable(
        _ relocation: Relocation, locations: [LogLocation], into actions: inout [ShardAction]
    ) {
        for (place, location) in locations.enumerated() {
            let (record, copy) = (relocation.records[place], relocation.copies[place])
            if case .bundle(let head) = record {
                bundleWritten(of: Whole(of: head.whole, in: copy.slot), at: location)
            } else {
                setLocation(record, bodyBytes: copy.body.count, at: location)
            }
        }
        forgetBundles(of: relocation.unpacked, in: relocation.segment)
        readWanted(into: &actions)
        if relocation.segment != LogLocation.bundleSegment {
            cleaned(relocation.segment, into: &actions)
        } else if let slot = relocation.copies.first?.slot {
            missing.endRewrite(of: slot)
        }
    }

    /// Notes a record's location in the log. If the record is obsolete, its bytes are counted as dead.
    mutating func setLocation(_ record: ReplicaRecord, bodyBytes: Int = 0, at location: LogLocation) {
        let isInBundle = location.segment == LogLocation.bundleSegment
        let bytes = isInBundle ? 0 : record.accountedBytes(bodyBytes: bodyBytes)
        if case .sharing(let head, let body) = record { return setLocation(guest: head, of: body, at: location) }
        if case .fanOut(let head) = record { return setLocation(head, bytes: bytes, at: location) }
        if case .restored(let slot, let parts) = record { return setLocation(parts, of: slot, at: location) }
        guard let index = record.user.flatMap({ entries.index(forKey: $0) }) else {
            // A mark, or a record of a slot that was dropped in the meantime.
            freed.add(segment: location.segment, bytes: bytes)
            return
        }
        if !isInBundle { noteRecord(at: index) }
        switch record {
        case .message(let head) where head.expiry == .expired:
            let isHeld = entries.values[index].mailbox.expire(
                head.key, number: head.number, bodyBytes: bodyBytes, location: location, freed: &freed)
            if !isHeld { freed.add(segment: location.segment, bytes: bytes) }
        case .message(let head):
            let known = entries.values[index].mailbox.streams[head.key]?.entry(head.number)
            // Either every device has stored it by now, or this location replaces an earlier one.
            if entries.values[index].mailbox.setLocation(location, key: head.key, number: head.number) {
                if let known { freed.add(known) }
            } else {
                freed.add(segment: location.segment, bytes: bytes)
            }
        case .watermark(let watermark):
            entries.values[index].mailbox.setWatermarkSegment(
                location.segment, key: watermark.key, by: watermark.reader, upTo: watermark.upTo, freed: &freed)
        case .receipt(let receipt):
            entries.values[index].mailbox.receipts.setSegment(
                location.segment, key: .init(stream: receipt.key, reader: receipt.reader), receipt.progress,
                freed: &freed)
        case .register(let key, let state):
            guard let register = registers[key], register.durable.merged(with: state) == state else {
                return freed.add(segment: location.segment, bytes: bytes)
            }
            freed.add(segment: register.segment, bytes: register.bytes)
            registers[key] = Register(state: register.state, durable: state, segment: location.segment, bytes: bytes)
        case .lost(let loss):
            entries.values[index].mailbox.setLossSegment(
                location.segment, key: loss.key, LostNumbers(from: loss.from, upTo: loss.upTo), freed: &freed)
        case .lastSeen(let user, let time):
            let isDeleted = entries.values[index].accountState.isDeleted || hasLeft(user)
            let dead =
                isDeleted
                ? location.segment : entries.values[index].lastSeen.setLocation(time, in: location.segment)
            freed.add(segment: dead, bytes: PendingMessage.headBytesEstimate)
        case .merged, .restored, .fanOut, .sharing, .bundle:
            break
        }
    }
}
