import OrderedCollections
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore

/// Accounts that leave together.
struct Eviction: Sendable {
    let number: UInt64
    var drafts: [BundleDraft] = []
    /// The size of each bundle, once they are encoded.
    var bodyBytes: [Int] = []
}

/// Takes idle accounts out of memory: reads their small bodies, logs a bundle, and forgets the entries when that is on
/// disk. A use in between cancels the eviction. Its bundle is then dead, but still right: it has the whole state at its
/// place in the log.
extension ReplicaMachine {
    private static let evictedItemsAtOnce: Int = 1024

    var usesBundles: Bool { ring?.clusterVersion ?? 0 >= EpochRecord.scaleVersion }

    /// Starts the next portion of evictions.
    mutating func evictSome(now: Instant, into actions: inout [ShardAction]) {
        (accounts.cache.time, accounts.cache.nextDeadline) = (now, .distantFuture)
        var eviction = Eviction(number: log.newToken())
        var busy: Set<Address>?
        var items: Int = 0
        for _ in 0..<accounts.cache.looks where !log.isStalled && items < ReplicaMachine.evictedItemsAtOnce {
            guard accounts.cache.wantsEviction(sessions: sessions.count) else { break }
            guard let whole = accounts.cache.advance(), isAtRest(whole) else { continue }
            busy = busy ?? log.wholesInUse
            if busy?.contains(whole.address) == false { items += begin(&eviction, of: whole) }
        }
        if items == 0 { accounts.cache.rest(sessions: sessions.count) }
        if case let places = eviction.drafts.flatMap(\.places), !places.isEmpty {
            log.read(places, for: .eviction(eviction), into: &actions)
        } else if !eviction.drafts.isEmpty {
            write(eviction, bodies: [], into: &actions)
        }
        flushFreed(into: &actions)
    }

    /// Returns about how many records it has looked at.
    private mutating func begin(_ eviction: inout Eviction, of whole: Whole) -> Int {
        let indices: [Int] = accounts.indices(of: whole.address)
        let items: Int = indices.reduce(0) { $0 + accounts[$1].size }
        work += indices.count
        if let row = bundles[whole.address, in: whole.slot], row.state == .loaded,
            row.summary.fullDigest == accounts.digest(of: whole.address, isFull: true)
        {
            bundles[whole.address, in: whole.slot]?.state = .idle
            evict(whole.address) { $0.rangeInBundle == nil }
        } else if !isDiskFull, items <= AccountBundle.itemsMax, let draft = draft(of: whole) {
            bundles.outdate(whole, freed: &freed)
            for index in indices { accounts[index].hasRecords = false }
            accounts.cache.beginEviction(eviction.number, of: whole.address)
            eviction.drafts.append(draft)
        } else {
            accounts.cache.use(whole.address, for: accounts.cache.longStay)
        }
        return items
    }

    mutating func write(_ eviction: Eviction, bodies: [[UInt8]?], into actions: inout [ShardAction]) {
        let busy: Set<Address> = log.wholesInUse
        var written = Eviction(number: eviction.number)
        var records: [LogRecord] = []
        var bodies: ArraySlice<[UInt8]?> = bodies[...]
        for draft in eviction.drafts {
            defer { bodies = bodies.dropFirst(draft.places.count) }
            if !isLeaving(draft.whole, in: eviction, busy: busy) {
                accounts.cache.cancelEviction(eviction.number, of: draft.whole.address)
            } else if let record = draft.record(with: bodies.prefix(draft.places.count)) {
                written.drafts.append(draft)
                written.bodyBytes.append(record.body.count)
                records.append(record)
            } else {
                accounts.cache.cancelEviction(eviction.number, of: draft.whole.address)
                accounts.cache.use(draft.whole.address, for: accounts.cache.longStay)
            }
        }
        guard !records.isEmpty else { return }
        log.append(records, for: .evicted(written), into: &actions)
    }

    mutating func evictionDurable(_ eviction: Eviction, locations: [LogLocation]) {
        let busy: Set<Address> = log.wholesInUse
        for (draft, (bytes, location)) in zip(eviction.drafts, zip(eviction.bodyBytes, locations)) {
            let row = BundleIndex.Row(draft.head, bodyBytes: bytes, at: location)
            guard isLeaving(draft.whole, in: eviction, busy: busy) else {
                freed.add(segment: location.segment, bytes: row.bytes)
                accounts.cache.residents[draft.whole.address]?.abandon(location)
                accounts.cache.cancelEviction(eviction.number, of: draft.whole.address)
                continue
            }
            accounts.cache.endEviction()
            bundles[draft.whole.address, in: draft.whole.slot] = row
            evict(draft.whole.address, keeping: Set(draft.head.references).contains)
        }
    }

    /// Forgets an account. Its records die, except for those that its bundle refers to.
    private mutating func evict(_ whole: Address, keeping isReferenced: (LogLocation) -> Bool) {
        for index in accounts.indices(of: whole) {
            for held in accounts[index].mailbox.held {
                guard let location = held.message.location, isReferenced(location) else { continue }
                shared.refer(to: held, at: location, from: &accounts[index], freed: &freed)
            }
        }
        forget(whole)
        accounts.cache.evictions += 1
    }

    // MARK: Conditions

    private func isLeaving(_ whole: Whole, in eviction: Eviction, busy: Set<Address>) -> Bool {
        accounts.cache.residents[whole.address]?.eviction == eviction.number && !busy.contains(whole.address)
            && !log.isStalled && isAtRest(whole)
    }

    /// Whether no session, timer or held event has work with an account.
    private func isAtRest(_ whole: Whole) -> Bool {
        let name: Address = whole.address
        guard let resident = accounts.cache.residents[name], accounts.homeMark(of: name)?.isUnderWay != true,
            !missing.needs(whole)
        else { return false }
        for address in resident.addresses {
            guard let index = accounts.index(of: address), accounts[index].isAtRest else { return false }
            guard accounts[index].mailbox.heldMessages > 0 else { continue }
            let isRecent: Bool = accounts.cache.time < resident.usedAt + accounts.cache.longStay
            if address.isGroup || isRecent && waiting.isWatched(address, accounts) { return false }
        }
        return !loads.isNeeded(name) && !presence.hasNews(of: name) && typings.users[name] == nil
            && !(name.isGroup && (hasPendingWork(name) || unsequencedGroups.contains(name)))
    }

    /// The bundle of an account in memory, without its bodies.
    func draft(of whole: Whole) -> BundleDraft? { BundleDraft(of: whole, accounts, bundles, shared) }
}
