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
        if accounts.cache.isActive {
            let needed: [Whole] = bundles.wholesNeeded(toClean: found, loads, shared)
            guard admit(.clean(segment: segment, records), about: needed, into: &actions) else { return }
            (found, unpacked) = bundles.unpackLoaded(found, freed: &freed)
            for whole in unpacked { accounts.cache.residents[whole.address]?.eviction = nil }
        }
        var moved: [ReplicaRecord] = []
        var copies: [LogRecord] = []
        // A segment may hold the same mark twice, and both would look live.
        var marks: Set<Mark> = []
        var keys: Set<Address> = []
        var restored: Set<Slot> = []
        for stored in found {
            var record = stored.record
            if case .fanOut = record { shared.close(stored.location) }
            // The new record of a body in this segment names its guests.
            if case .sharing(_, let body) = record, body.segment == segment { continue }
            guard isLive(record, of: stored.slot, at: stored.location) else { continue }
            if let mark = Mark(record), !marks.insert(mark).inserted { continue }
            switch record {
            case .register(let key, _):
                guard keys.insert(key).inserted else { continue }
            case .restored(let slot, _):
                guard restored.insert(slot).inserted else { continue }
                record = .restored(slot, repairs.parts(of: slot))
            case .receipt(let receipt):
                // More devices may know it by now.
                if let latest = log.latest(receipt, &accounts) { record = .receipt(latest) }
            case .fanOut(let head):
                record = .fanOut(shared.stillNeeded(head, at: stored.location, accounts))
            case .bundle(let head):
                bundles[head.whole, in: stored.slot]?.state = .moving
            case .message, .watermark, .merged, .lost, .lastSeen, .sharing:
                break
            }
            moved.append(record)
            copies.append(record.logRecord(slot: stored.slot, body: stored.body))
        }
        for (record, slot) in log.takeStalledMarks(&accounts) where Mark(record).map(marks.contains) != true {
            moved.append(record)
            copies.append(record.logRecord(slot: slot))
        }
        let relocation = Relocation(records: moved, copies: copies, segment: segment, unpacked: unpacked)
        guard !copies.isEmpty else { return relocationDurable(relocation, locations: [], into: &actions) }
        log.append(relocation, into: &actions)
    }

    func isLive(_ record: ReplicaRecord, of slot: Slot?, at location: LogLocation) -> Bool {
        switch record {
        case .bundle(let head):
            return (slot ?? ring?.slot(of: head.whole)).flatMap { bundles[head.whole, in: $0] }?.location == location
        case .sharing(let head, let body):
            return shared.isLive(guest: head, of: body, in: location.segment, accounts)
        case .fanOut(let head):
            return !shared.stillNeeded(head, at: location, accounts).recipients.isEmpty
        case .restored(let slot, _):
            return repairs.isLive(slot, in: location.segment)
        case .message, .watermark, .receipt, .register, .lastSeen, .lost, .merged:
            return accounts.isLive(record, at: location)
        }
    }

    /// Reports that this shard no longer needs a segment, and forgets the damage in it.
    private mutating func cleaned(_ segment: UInt32, into actions: inout [ShardAction]) {
        repairs.forgetDamage(in: segment, freed: &freed)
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
        bundles.forget(relocation.unpacked, in: relocation.segment)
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
        if case .restored(let slot, let parts) = record {
            return repairs.setLocation(parts, of: slot, at: location, freed: &freed)
        }
        guard let index = record.user.flatMap({ accounts.index(of: $0) }) else {
            // A mark, or a record of a slot that was dropped in the meantime.
            freed.add(segment: location.segment, bytes: bytes)
            return
        }
        if !isInBundle { noteRecord(at: index) }
        if case .lastSeen(let user, _) = record, accounts.hasLeft(user) {
            return freed.add(segment: location.segment, bytes: PendingMessage.headBytesEstimate)
        }
        accounts[index].setLocation(record, bodyBytes: bodyBytes, bytes: bytes, at: location, freed: &freed)
    }

    /// Notes a record's location for all mailboxes that still need it.
    mutating func setLocation(_ head: ReplicaRecord.FanOutHead, bytes: UInt32, at location: LogLocation) {
        let mailboxes: Int = point(head, to: location)
        if mailboxes == 0 {
            freed.add(segment: location.segment, bytes: bytes)
        } else {
            shared.share(location, bytes: bytes, among: mailboxes)
        }
    }

    /// Notes the location of a guest's record.
    private mutating func setLocation(
        guest head: ReplicaRecord.FanOutHead, of body: LogLocation, at location: LogLocation
    ) {
        guard shared.contains(body), let guest = head.recipients.first, point(head, to: body) > 0 else {
            return freed.add(segment: location.segment, bytes: PendingMessage.headBytesEstimate)
        }
        shared.addGuest(guest.member, of: guest.slot, to: body, in: location.segment, freed: &freed)
    }

    /// Sets a message's location in the mailboxes that still hold it, and returns their number.
    mutating func point(_ head: ReplicaRecord.FanOutHead, to location: LogLocation) -> Int {
        var mailboxes: Int = 0
        for recipient in head.recipients {
            let key = StreamKey.ofGroup(head.group, since: recipient.since)
            guard let index = accounts.index(of: recipient.member) else { continue }
            noteRecord(at: index)
            let known: PendingMessage? = accounts[index].mailbox.entry(key, number: head.number)
            guard accounts[index].mailbox.setLocation(location, key: key, number: head.number, isShared: true)
            else { continue }
            mailboxes += 1
            if let known { freed.add(known) }
        }
        return mailboxes
    }
}
