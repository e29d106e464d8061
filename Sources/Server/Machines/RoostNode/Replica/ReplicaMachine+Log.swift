import OrderedCollections
import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

extension ReplicaMachine {
    /// Handles a completed append: the records are written, and synced if that was requested.
    mutating func appended(_ token: UInt64, locations: [LogLocation], into actions: inout [ShardAction]) {
        guard let purpose = appends.removeValue(forKey: token) else { return }
        let damage: [SlotDamage] = token < missing.firstTokenAfterDamage ? missing.damage(at: locations) : []
        switch purpose {
        case .messages(let slot, let version, let batch, let floor, let appended, let gateway):
            for (record, location) in zip(floor, locations) { setLocation(record, at: location) }
            messagesDurable(
                batch, appended: appended, locations: Array(locations.dropFirst(floor.count)), slot: slot,
                version: version, answer: damage.isEmpty ? gateway : nil, into: &actions)
        case .marks(let records):
            for (record, location) in zip(records, locations) { setLocation(record, at: location) }
        case .register(let key, let state, let slot, let version, let gateway, let reply):
            noteIdentity(key, state.value)
            for location in locations { setLocation(.register(key: key, state), at: location) }
            // A round that began before this may have found the old member list on all disks.
            if key.isGroup, list(of: key)?.hasUnpublishedChanges == true { unsequencedGroups.append(key) }
            if isCurrent(version, of: slot) { actions.append(.send(gateway, .reply(reply))) }
        case .copied(let slot, let records):
            copiesDurable(records, of: slot, locations: locations)
            confirmRestored(slot, into: &actions)
            readWanted(into: &actions)
        case .evicted(let eviction):
            evictionDurable(eviction, locations: locations)
        case .merged(let slot, let version, let marks):
            for case .restored(let slot, let parts) in marks { noteRepaired(parts, of: slot) }
            let records = marks + [.merged(slot, version: version)]
            for (record, location) in zip(records, locations) { setLocation(record, at: location) }
            finishedMerges.append(.merged(slot, version: version))
        case .moved(let relocation):
            relocationDurable(relocation, locations: locations, into: &actions)
        case .collect(let collect, let slot, let version, let gateway):
            if isCurrent(version, of: slot) { sendWaiting(collect, to: gateway, into: &actions) }
        case .finish(let records, let slot, let version, let gateway, let token):
            for (record, location) in zip(records, locations) { setLocation(record, at: location) }
            if isCurrent(version, of: slot) { reply(.finished, token: token, to: gateway, into: &actions) }
        case .expired(let records, _):
            expiryDurable(records, locations: locations)
        case .erased(let records, let places, let slot, let version, let gateway, let token):
            for (record, location) in zip(records, locations) { setLocation(record, at: location) }
            if isCurrent(version, of: slot) { reply(.erased(places), token: token, to: gateway, into: &actions) }
        case .fanOut(let fanOut, let floors, let heads, let slots, let gateway):
            fanOutDurable(
                fanOut, floors: floors, heads, locations: locations, slots: damage.isEmpty ? slots : [], to: gateway,
                into: &actions)
        }
        if !damage.isEmpty { forgetAgain(damage, into: &actions) }
        flushFreed(into: &actions)
    }

    /// Whether records wait for room in the log's queue.
    var isStalled: Bool { !stalledRelocations.isEmpty || !stalledMarks.isEmpty }

    /// Retries some of the records that had to wait.
    mutating func logStalled(into actions: inout [ShardAction]) {
        if let relocation = stalledRelocations.popLast() { append(relocation, into: &actions) }
        logStalledMarks(into: &actions)
    }

    /// Handles an append that the log refused because its queue is full.
    mutating func appendRefused(_ token: UInt64, into actions: inout [ShardAction]) {
        guard let purpose = appends.removeValue(forKey: token) else { return }
        switch purpose {
        case .messages(_, _, let batch, let floor, let appended, let gateway):
            stallMarks(of: floor)
            for place in appended.reversed() {
                withdraw(batch.key, number: batch.messages[place].number, from: batch.recipient)
            }
            if let gateway, let first = appended.first {
                let kind = GatewayReply.Kind.refused(.overloaded, at: batch.messages[first].number)
                actions.append(.send(gateway, .reply(GatewayReply(token: batch.token, kind: kind))))
            }
        case .marks(let records):
            stallMarks(of: records)
        case .register:
            // Not answered, so the proposer asks again. Promises that are only in memory are stricter than those on
            // disk, which is safe.
            break
        case .copied(let slot, let records):
            copiesRefused(records, of: slot)
            readWanted(into: &actions)
        case .evicted(let eviction):
            for draft in eviction.drafts { cancel(eviction, of: draft.whole) }
        case .merged(let slot, _, let marks):
            stallMarks(of: marks)
            finishedMerges.append(.refused(slot))
        case .moved(let relocation):
            stalledRelocations.append(relocation)
        case .collect:
            // The gateway asks again.
            break
        case .finish(let records, _, _, _, _), .erased(let records, _, _, _, _, _):
            stallMarks(of: records)
        case .expired(let records, let wallTime):
            expiryRefused(records, wallTime: wallTime)
        case .fanOut(let fanOut, let floors, let heads, _, _):
            stallMarks(of: floors)
            for case .message(let head) in floors { withdraw(head.key, number: head.number, from: head.recipient) }
            withdraw(heads, of: fanOut)
        }
    }

    /// Handles a completed read of the log; `nil` for each body that could not be read.
    mutating func read(_ token: UInt64, bodies: [[UInt8]?], into actions: inout [ShardAction]) {
        guard let read = reads.removeValue(forKey: token) else { return }
        finish(read.purpose, bodies: read.bodies(in: bodies), into: &actions)
    }

    mutating func finish(_ purpose: ReadPurpose, bodies: [[UInt8]?], into actions: inout [ShardAction]) {
        switch purpose {
        case .load(let whole, let location):
            readForLoad(of: whole, at: location, body: bodies[0], into: &actions)
        case .eviction(let eviction):
            write(eviction, bodies: bodies, into: &actions)
        case .page(let page, let rows, let peer, let token):
            reply(answer(with: page, rows, bodies: bodies), token: token, to: peer, into: &actions)
        case .dropped(let row, let attempts):
            readForDrop(row, attempts: attempts, body: bodies[0], into: &actions)
        case .push(let user, let device, let sessionNumber, let items):
            readForPush(user: user, device: device, sessionNumber: sessionNumber, items, bodies: bodies, into: &actions)
        case .origins(let expiring):
            readForAuthors(expiring, bodies: bodies)
        case .headers(let user, let items, let checked):
            readForReport(of: user, items, bodies: bodies, checked: checked, into: &actions)
        case .fetch(let gateway, let token, let user, let device, let answer, let messages):
            readForFetch(
                gateway: gateway, token: token, user: user, device: device, answer, messages, bodies: bodies,
                into: &actions)
        }
    }
}
