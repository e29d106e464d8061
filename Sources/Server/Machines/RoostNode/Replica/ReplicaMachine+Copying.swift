import OrderedCollections
import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// Copying a slot between replicas: sending pages, comparing digests, and merging another replica's copy.
extension ReplicaMachine {
    // MARK: Sending

    /// The next page of a slot's durable data after the cursor.
    func page(of slot: Slot, after cursor: CopyCursor?) -> CopyPage {
        if let cursor, cursor.isOfListing { return accountPage(of: slot, after: cursor.user) }
        var page = CopyPage(items: [], next: nil)
        var bytes = 0
        fill(&page, bytes: &bytes, from: users(of: slot), after: cursor)
        return page
    }

    /// Adds the items of these addresses after the cursor, until the page is full.
    func fill(_ page: inout CopyPage, bytes: inout Int, from users: [Address], after cursor: CopyCursor?) {
        for user in users {
            if let cursor, user < cursor.user { continue }
            for item in pieces(of: user, after: cursor?.user == user ? cursor : nil) {
                guard bytes < CopyPage.bytesMax else { return page.next = page.items.last?.cursor }
                addMark(of: user, to: &page)
                page.items.append(item)
                bytes += item.bytes
            }
        }
    }

    /// The items of one user after the cursor, in order.
    func pieces(of user: Address, after cursor: CopyCursor?, isDigest: Bool = false) -> [CopyItem] {
        var items: [CopyItem] = []
        if cursor == nil, let register = registers[user], register.durable != RegisterState() {
            items.append(.register(user, register.durable))
        }
        guard let mailbox = entries[user]?.mailbox else { return items }
        if cursor.map({ $0.part <= .stream }) ?? true {
            let surplus = mailbox.surplusStreams(limits: limits)
            for key in mailbox.streams.keys.sorted() where !surplus.contains(key) {
                if let cursor, cursor.part == .stream, key <= cursor.key { continue }
                guard let copy = copy(of: key, in: mailbox, isDigest: isDigest) else { continue }
                items.append(.stream(user, copy))
            }
        }
        for key in mailbox.receipts.entries.keys.sorted() {
            if let cursor, cursor.part >= .receipt,
                cursor.part > .receipt || key <= .init(stream: cursor.key, reader: cursor.reader)
            {
                continue
            }
            guard let receipt = mailbox.receipts.entries[key] else { continue }
            let progress = receipt.progress.known(toNoneBut: mailbox.devices)
            items.append(.receipt(.init(user: user, key: key.stream, reader: key.reader, progress)))
        }
        let lastSeen = entries[user]?.lastSeen.time ?? 0
        if lastSeen > 0, cursor.map({ $0.part < .lastSeen }) ?? true {
            items.append(.lastSeen(user, at: lastSeen))
        }
        return items
    }

    /// A stream's state for another replica. A digest leaves out fully acked messages, because each owner drops those
    /// at its own time.
    private func copy(of key: StreamKey, in mailbox: Mailbox, isDigest: Bool) -> StreamCopy? {
        guard let stream = mailbox.streams[key] else { return nil }
        var copy = StreamCopy(
            key: key, sender: stream.sender, watermarks: [], pending: [], lastSentAtSeconds: stream.lastSentAtSeconds)
        // The order matters. First come skipped numbers, which count for every device. Then come devices that missed
        // messages, with their positions: the mark for deleted messages would otherwise count for them as well.
        let behind = isDigest ? [] : mailbox.devices.filter(stream.hasMissed)
        let gone: [StreamReader] = isDigest ? [] : [.deleted]
        for reader in [.skipped] + behind.flatMap({ [.missed($0), .device($0)] }) + gone + [.person]
            + mailbox.devices.filter({ !behind.contains($0) }).map({ .device($0) })
        where stream.progress(of: reader) > 0 {
            copy.watermarks.append(.init(by: reader, upTo: stream.progress(of: reader)))
        }
        let fullyAcked = isDigest ? stream.fullyAckedUpTo : 0
        let passed = stream.isOfGroup ? max(fullyAcked, stream.goneUpTo) : 0
        copy.lost = stream.lost.compactMap { $0.upTo > passed ? .init(from: $0.from, upTo: $0.upTo) : nil }
        copy.pending = stream.pending.compactMap { $0.location == nil || $0.number <= fullyAcked ? nil : $0.number }
        return copy.watermarks.isEmpty && copy.lost.isEmpty && copy.pending.isEmpty ? nil : copy
    }

    // MARK: Comparing

    /// A digest of a slot's durable data that some device still waits for. Equal copies have equal digests.
    func digest(of slot: Slot) -> UInt64 {
        guard !usesBundles else {
            return residents(of: slot).reduce(bundles.digest(of: slot)) { $0 &+ self.digest(of: $1, isFull: false) }
        }
        var digest = SlotDigest()
        for user in users(of: slot) {
            for item in pieces(of: user, after: nil, isDigest: true) { digest.add(item) }
        }
        return digest.value
    }

    /// The digest of an account in memory; 0 if it has no data. A full one covers everything that a copy would bring.
    func digest(of whole: Address, isFull: Bool) -> UInt64 {
        var digest = SlotDigest()
        for address in addresses(of: whole) {
            for item in pieces(of: address, after: nil, isDigest: !isFull) {
                digest.add(item)
                if isFull, case .register(_, let state) = item { digest.add(state.promised) }
            }
        }
        return digest.value ^ SlotDigest().value
    }

    /// About how many records the digest of a slot has to look at.
    mutating func costOfDigest(of slot: Slot) -> Int {
        work += users(of: slot).count
        return users(of: slot).compactMap { entries.index(forKey: $0) }.reduce(0) { $0 + size(at: $1) }
    }

    // MARK: Merging

    /// Consecutive messages of one stream that the other replica holds and this one lacks.
    struct MissingRun: Equatable, Sendable {
        let user: Address
        let sender: Address
        let key: StreamKey
        var from: StreamNumber
        let upTo: StreamNumber
        /// The maximum number of messages in the run.
        var count: Int
    }

    /// Merges the maxima of a page into the state and the log. Returns the messages that still have to be fetched.
    mutating func merge(_ page: CopyPage, of slot: Slot, into actions: inout [ShardAction]) -> [MissingRun] {
        var records: [ReplicaRecord] = []
        var missing: [MissingRun] = []
        for item in page.items {
            // Of a deleted account, only the fact that it is deleted is accepted.
            if let user = item.mailboxUser, entries[user]?.accountState.isDeleted == true { continue }
            if !homes.marks.isEmpty, hasLeft(item.cursor.user) { continue }
            switch item {
            case .register(let user, let state):
                if let merged = mergeRegister(user, of: slot, state, into: &actions) {
                    records.append(.register(key: user, merged))
                }
            case .stream(let user, let stream):
                let index = enter(user, of: slot)
                makeRoom(for: stream.key, from: stream.sender, at: index)
                records.append(contentsOf: mergeLosses(of: user, at: index, stream))
                records.append(contentsOf: mergeWatermarks(of: user, at: index, stream))
                missing.append(contentsOf: runs(missingIn: user, stream))
                noteFullyAcked(at: index)
            case .receipt(let receipt):
                if let merged = merge(receipt, of: slot, into: &actions) { records.append(.receipt(merged)) }
            case .lastSeen(let user, let time):
                let index = enter(user, of: slot)
                guard entries.values[index].lastSeen.merge(time) else { continue }
                presenceMayHaveChanged(of: user)
                records.append(.lastSeen(user, at: time))
            }
        }
        records = takeStalledLosses(of: records).map(\.record) + records
        log(records.map { ($0, $0.logRecord(slot: slot)) }, of: slot, into: &actions)
        flushFreed(into: &actions)
        return missing
    }

    /// Merges a register's state, taking the higher ballots. Returns `nil` if that state is already on disk here. State
    /// that is only in memory is logged again, because the log may have refused it.
    private mutating func mergeRegister(
        _ key: Address, of slot: Slot, _ other: RegisterState, into actions: inout [ShardAction]
    ) -> RegisterState? {
        enter(key, of: slot)
        let own = registers[key] ?? Register()
        let merged = own.state.merged(with: other)
        guard merged != own.durable else { return nil }
        takeRelease(key, merged.value)
        registers[key, default: Register()].state = merged
        if merged.accepted != own.state.accepted {
            for lost in takeAccount(key, of: slot, merged.value) { actions.append(lost) }
            presenceRuleMayHaveChanged(by: key)
            releaseWithheld(afterChangeOf: key)
        }
        return merged
    }

    /// Takes over numbers that the other replica knows to be lost. A message that is held here is dropped too, because
    /// readers may have been told that it is lost. This happens when a copy given up for lost comes back.
    private mutating func mergeLosses(
        of user: Address, at index: Int, _ stream: StreamCopy
    ) -> [ReplicaRecord] {
        stream.lost.compactMap { run in
            entries.values[index].mailbox.lose(
                stream.key, from: stream.sender, LostNumbers(from: run.from, upTo: run.upTo), freed: &freed
            ).map { ReplicaRecord.lost(of: user, stream.key, from: stream.sender, $0) }
        }
    }

    private mutating func mergeWatermarks(
        of user: Address, at index: Int, _ stream: StreamCopy
    ) -> [ReplicaRecord] {
        var records: [ReplicaRecord] = []
        for watermark in stream.watermarks {
            let rose = entries.values[index].mailbox.acknowledge(
                stream.key, from: stream.sender, by: watermark.reader, upTo: watermark.upTo, freed: &freed)
            guard rose else { continue }
            entries.values[index].mailbox.noteSent(stream.key, atSeconds: stream.lastSentAtSeconds)
            let mark = ReplicaRequest.Acknowledge(
                user: user, by: watermark.reader, key: stream.key, sender: stream.sender, upTo: watermark.upTo)
            records.append(.watermark(dated(mark)))
        }
        return records
    }

    private func runs(missingIn user: Address, _ stream: StreamCopy) -> [MissingRun] {
        guard let mailbox = entries[user]?.mailbox else { return [] }
        let held = mailbox.streams[stream.key]
        var runs: [MissingRun] = []
        for number in stream.pending
        where held?.entry(number) == nil && held?.isLost(number) != true
            && !mailbox.isGone(stream.key, number: number)
        {
            if let last = runs.indices.last, runs[last].upTo == number.previous, runs[last].count < Limits.windowMax {
                runs[last] = MissingRun(
                    user: user, sender: stream.sender, key: stream.key, from: runs[last].from, upTo: number,
                    count: runs[last].count + 1)
            } else {
                runs.append(
                    MissingRun(
                        user: user, sender: stream.sender, key: stream.key, from: number, upTo: number, count: 1))
            }
        }
        return runs
    }

    /// Logs that a merge is complete: all of its data is in the log before this record. The other owners may drop their
    /// copies after that.
    mutating func endMerge(of slot: Slot, version: SlotVersion, into actions: inout [ShardAction]) {
        let marks = takeStalledMarks(of: slot)
        var records = marks.map(\.record)
        var copies = marks.map(\.logRecord)
        if isQuarantined(slot) {
            let restored = ReplicaRecord.restored(slot, repairedParts(of: slot) + missing[slot].parts)
            records.append(restored)
            copies.append(restored.logRecord(slot: slot))
        }
        let token = newToken()
        appends[token] = .merged(slot: slot, version: version, records)
        copies.append(ReplicaRecord.merged(slot, version: version).logRecord(slot: slot))
        actions.append(.append(copies, isDurable: true, token: token))
    }

    // MARK: Dropping

    /// Whether anything of the slot is held here.
    func holdsAnything(of slot: Slot) -> Bool { !users(of: slot).isEmpty || !bundles.rows(of: slot).isEmpty }

    /// Drops a slot that other nodes own now. Its log records become dead. If a restart replays them before they are
    /// cleaned away, the slot is dropped again.
    mutating func drop(_ slot: Slot, into actions: inout [ShardAction]) {
        for whole in residents(of: slot) { forget(whole) }
        dropBundles(of: slot, into: &actions)
        uncheckedUsers[slot] = nil
        mergedVersions[slot] = nil
        flushFreed(into: &actions)
    }
}
