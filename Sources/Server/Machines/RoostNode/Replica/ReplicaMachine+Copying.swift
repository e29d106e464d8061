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
        if let cursor, cursor.isOfListing {
            let end: Address? = bundles.listed(of: slot, after: cursor.user).end
            return accounts.accountPage(of: slot, after: cursor.user, upTo: end)
        }
        var page = CopyPage(items: [], next: nil)
        var bytes = 0
        accounts.fill(&page, bytes: &bytes, from: accounts.users(of: slot), after: cursor)
        return page
    }

    // MARK: Comparing

    /// A digest of a slot's durable data that some device still waits for. Equal copies have equal digests.
    func digest(of slot: Slot) -> UInt64 {
        guard !usesBundles else {
            return accounts.residents(of: slot).reduce(bundles.digest(of: slot)) {
                $0 &+ accounts.digest(of: $1, isFull: false)
            }
        }
        var digest = SlotDigest()
        for user in accounts.users(of: slot) {
            for item in accounts.pieces(of: user, after: nil, isDigest: true) { digest.add(item) }
        }
        return digest.value
    }

    /// About how many records the digest of a slot has to look at.
    mutating func costOfDigest(of slot: Slot) -> Int {
        work += accounts.users(of: slot).count
        return accounts.size(of: accounts.users(of: slot))
    }

    // MARK: Merging

    /// Merges the maxima of a page into the state and the log. Returns the messages that still have to be fetched.
    mutating func merge(_ page: CopyPage, of slot: Slot, into actions: inout [ShardAction]) -> [MissingRun] {
        var records: [ReplicaRecord] = []
        var streams: [(index: Int, copy: StreamCopy)] = []
        for item in page.items {
            // Of a deleted account, only the fact that it is deleted is accepted.
            if let user = item.mailboxUser, accounts[user]?.accountState.isDeleted == true { continue }
            if accounts.hasLeft(item.cursor.user) { continue }
            switch item {
            case .register(let user, let state):
                // State that is only in memory is logged again, because the log may have refused it.
                let index: Int = enter(user, of: slot)
                let own: StoredRegister = accounts[index].register ?? StoredRegister()
                guard case let merged = own.state.merged(with: state), merged != own.durable else { continue }
                take(merged, at: user, of: slot, from: .copy, into: &actions)
                records.append(.register(key: user, merged))
            case .stream(let user, let stream):
                let index = enter(user, of: slot)
                records += accounts[index].merge(stream, limits: accounts.limits, freed: &freed)
                streams.append((index, stream))
                deletions.noteFullyAcked(&accounts[index])
            case .receipt(let receipt):
                if let merged = merge(receipt, of: slot, into: &actions) { records.append(.receipt(merged)) }
            case .lastSeen(let user, let time):
                let index = enter(user, of: slot)
                guard accounts[index].lastSeen.merge(time) else { continue }
                presence.noteChange(of: user)
                records.append(.lastSeen(user, at: time))
            }
        }
        // Last, because the mark of a release comes behind the streams, and may drop messages.
        let missing: [MissingRun] = streams.flatMap { accounts[$0.index].runs(missingOf: $0.copy) }
        records = log.takeStalledLosses(of: records, &accounts).map(\.record) + records
        logCopies(records.map { CopiedRecord(record: $0) }, of: slot, into: &actions)
        flushFreed(into: &actions)
        return missing
    }

    /// Logs that a merge is complete: all of its data is in the log before this record. The other owners may drop their
    /// copies after that.
    mutating func endMerge(of slot: Slot, version: SlotVersion, into actions: inout [ShardAction]) {
        let records: [ReplicaRecord] = takeClosingRecords(of: slot) + [.merged(slot, version: version)]
        let purpose = AppendPurpose.merged(slot: slot, version: version, records)
        log.append(records.map { $0.logRecord(slot: slot) }, for: purpose, into: &actions)
    }

    // MARK: Dropping

    /// Whether anything of the slot is held here.
    func holdsAnything(of slot: Slot) -> Bool { !accounts.users(of: slot).isEmpty || !bundles.rows(of: slot).isEmpty }

    /// Drops a slot that other nodes own now. Its log records become dead. If a restart replays them before they are
    /// cleaned away, the slot is dropped again.
    mutating func drop(_ slot: Slot, into actions: inout [ShardAction]) {
        for whole in accounts.residents(of: slot) { forget(whole) }
        dropBundles(of: slot, into: &actions)
        deletions.forget(slot)
        copies.setMerged(slot, at: nil)
        flushFreed(into: &actions)
    }
}
