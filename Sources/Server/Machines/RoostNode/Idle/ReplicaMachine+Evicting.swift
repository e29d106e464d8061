import OrderedCollections
import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore

/// Takes idle accounts out of memory: reads their small bodies, logs a bundle, and forgets the entries when that is on
/// disk. A use in between cancels the eviction. Its bundle is then dead, but still right: it has the whole state at its
/// place in the log.
extension ReplicaMachine {
    /// Accounts that leave together.
    struct Eviction: Sendable {
        let number: UInt64
        var drafts: [Draft] = []
        /// The size of each bundle, once they are encoded.
        var bodyBytes: [Int] = []
    }

    private static let evictedItemsAtOnce: Int = 1024
    private static let leavingMax: Int = 128
    /// In idle times: how long an account stays if it does not fit a bundle, or if a push may have to be taken over.
    private static let longStay: UInt64 = 30

    var usesBundles: Bool { ring?.clusterVersion ?? 0 >= EpochRecord.scaleVersion }

    mutating func scheduleEvictions(now: Instant) {
        cache.time = now
        guard cache.nextDeadline == .distantFuture, cache.excess(sessions: sessionUsers.count) > 0, usesBundles else {
            return
        }
        cache.isActive = true
        cache.nextDeadline = now + Sweep.pause
    }

    /// Starts the next portion of evictions.
    mutating func evictSome(now: Instant, into actions: inout [ShardAction]) {
        (cache.time, cache.nextDeadline) = (now, .distantFuture)
        var eviction = Eviction(number: newToken())
        var busy: Set<Address>?
        var items: Int = 0
        for _ in 0..<cache.looks where !isStalled && cache.leaving < ReplicaMachine.leavingMax {
            guard items < ReplicaMachine.evictedItemsAtOnce, cache.excess(sessions: sessionUsers.count) > 0 else {
                break
            }
            guard let whole = cache.advance(), isAtRest(whole) else { continue }
            busy = busy ?? wholesInUse
            if busy?.contains(whole.address) == false { items += begin(&eviction, of: whole) }
        }
        if items == 0, cache.excess(sessions: sessionUsers.count) > 0 { cache.nextDeadline = now + cache.restTime }
        if case let places = eviction.drafts.flatMap(\.places), !places.isEmpty {
            read(places, for: .eviction(eviction), into: &actions)
        } else if !eviction.drafts.isEmpty {
            write(eviction, bodies: [], into: &actions)
        }
        flushFreed(into: &actions)
    }

    /// Returns about how many records it has looked at.
    private mutating func begin(_ eviction: inout Eviction, of whole: Whole) -> Int {
        let indices: [Int] = indices(of: whole.address)
        let items: Int = indices.reduce(0) { $0 + size(at: $1) }
        work += indices.count
        if let row = bundles[whole.address, in: whole.slot], row.state == .loaded,
            row.summary.fullDigest == digest(of: whole.address, isFull: true)
        {
            bundles[whole.address, in: whole.slot]?.state = .idle
            evict(whole.address) { $0.rangeInBundle == nil }
        } else if !isDiskFull, items <= AccountBundle.itemsMax, let draft = draft(of: whole) {
            outdateBundle(of: whole)
            for index in indices { entries.values[index].hasRecords = false }
            cache.residents[whole.address]?.eviction = eviction.number
            cache.leaving += 1
            eviction.drafts.append(draft)
        } else {
            cache.use(whole.address, for: cache.policy.idleTime * ReplicaMachine.longStay)
        }
        return items
    }

    /// About how many records an entry has.
    func size(at index: Int) -> Int {
        1 + entries.values[index].mailbox.heldMessages + 3 * entries.values[index].mailbox.streams.count
            + entries.values[index].mailbox.receipts.entries.count
    }

    mutating func write(_ eviction: Eviction, bodies: [[UInt8]?], into actions: inout [ShardAction]) {
        let busy: Set<Address> = wholesInUse
        var written = Eviction(number: eviction.number)
        var records: [LogRecord] = []
        var bodies: ArraySlice<[UInt8]?> = bodies[...]
        for draft in eviction.drafts {
            defer { bodies = bodies.dropFirst(draft.places.count) }
            if !isLeaving(draft.whole, in: eviction, busy: busy) {
                cancel(eviction, of: draft.whole)
            } else if let record = draft.record(with: bodies.prefix(draft.places.count)) {
                written.drafts.append(draft)
                written.bodyBytes.append(record.body.count)
                records.append(record)
            } else {
                cancel(eviction, of: draft.whole)
                cache.use(draft.whole.address, for: cache.policy.idleTime * ReplicaMachine.longStay)
            }
        }
        guard !records.isEmpty else { return }
        let token: UInt64 = newToken()
        appends[token] = .evicted(written)
        actions.append(.append(records, isDurable: true, token: token))
    }

    mutating func evictionDurable(_ eviction: Eviction, locations: [LogLocation]) {
        let busy: Set<Address> = wholesInUse
        for (draft, (bytes, location)) in zip(eviction.drafts, zip(eviction.bodyBytes, locations)) {
            let row = BundleIndex.Row(draft.head, bodyBytes: bytes, at: location)
            guard isLeaving(draft.whole, in: eviction, busy: busy) else {
                freed.add(segment: location.segment, bytes: row.bytes)
                cache.residents[draft.whole.address]?.abandon(location)
                cancel(eviction, of: draft.whole)
                continue
            }
            cache.leaving -= 1
            bundles[draft.whole.address, in: draft.whole.slot] = row
            evict(draft.whole.address, keeping: Set(draft.head.references).contains)
        }
    }

    mutating func cancel(_ eviction: Eviction, of whole: Whole) {
        cache.leaving -= 1
        if cache.residents[whole.address]?.eviction == eviction.number { cache.use(whole.address) }
    }

    /// Forgets an account. Its records die, except for those that its bundle refers to.
    private mutating func evict(_ whole: Address, keeping isReferenced: (LogLocation) -> Bool) {
        for index in indices(of: whole) {
            for held in entries.values[index].mailbox.held {
                guard let location = held.message.location, isReferenced(location) else { continue }
                refer(to: held, at: location, from: index)
            }
        }
        forget(whole)
        cache.evictions += 1
    }

    // MARK: Conditions

    private func isLeaving(_ whole: Whole, in eviction: Eviction, busy: Set<Address>) -> Bool {
        cache.residents[whole.address]?.eviction == eviction.number && !busy.contains(whole.address) && !isStalled
            && isAtRest(whole)
    }

    /// Whether no session, timer or held event has work with an account.
    private func isAtRest(_ whole: Whole) -> Bool {
        let name: Address = whole.address
        guard let resident = cache.residents[name], homes.marks[name]?.isUnderWay != true, !missing.needs(whole) else {
            return false
        }
        for address in resident.addresses {
            guard let index = entries.index(forKey: address), entries.values[index].subscriptions.isEmpty,
                !entries.values[index].isUnchecked, entries.values[index].mailbox.isSettled,
                registers[address].map({ $0.state == $0.durable }) ?? true
            else { return false }
            guard entries.values[index].mailbox.heldMessages > 0 else { continue }
            let isRecent: Bool = cache.time < resident.usedAt + cache.policy.idleTime * ReplicaMachine.longStay
            if address.isGroup || isRecent && isWatched(address) { return false }
        }
        return !loads.isNeeded(name) && !presence.changed.contains(name) && presence.typings.users[name] == nil
            && !(name.isGroup && (hasPendingWork(name) || unsequencedGroups.contains(name)))
    }

    /// The accounts with an append or a read that the log has not answered.
    private var wholesInUse: Set<Address> {
        Set((appends.values.flatMap(\.subjects) + reads.values.flatMap(\.purpose.subjects)).map(\.whole))
    }
}

extension ReplicaMachine.AppendPurpose {
    fileprivate var subjects: [Address] {
        switch self {
        case .messages(_, _, let batch, _, _, _): [batch.recipient]
        case .register(let key, _, _, _, _, _): [key]
        case .collect(let collect, _, _, _): [collect.group]
        case .fanOut(let fanOut, _, _, _, _): fanOut.recipients.map(\.member)
        case .copied(_, let records): records.flatMap(\.record.subjects)
        case .moved(let relocation): relocation.records.flatMap(\.subjects) + relocation.unpacked.map(\.address)
        case .marks(let records), .merged(_, _, let records), .finish(let records, _, _, _, _),
            .erased(let records, _, _, _, _, _), .expired(let records, _):
            records.flatMap(\.subjects)
        case .evicted: []
        }
    }
}

extension ReplicaMachine.ReadPurpose {
    fileprivate var subjects: [Address] {
        switch self {
        case .push(let user, _, _, _), .headers(let user, _, _), .fetch(_, _, let user, _, _, _): [user]
        case .origins(let expiring): expiring.flatMap(\.members)
        case .load, .eviction, .page, .dropped: []
        }
    }
}
