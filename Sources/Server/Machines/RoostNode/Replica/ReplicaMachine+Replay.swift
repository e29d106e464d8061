import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// The start. A first pass over the log indexes the bundles. The second one skips the records that they supersede, and
/// loads only the accounts with later records.
extension ReplicaMachine {
    /// Returns a bundle's body; `nil` if it is damaged.
    typealias BundleSource = (LogLocation) -> [UInt8]?

    mutating func preview(_ head: BundleHead, of slot: Slot, bodyBytes: Int, at location: LogLocation) {
        accounts.cache.isActive = true
        let row = BundleIndex.Row(head, bodyBytes: bodyBytes, at: location)
        let old: BundleIndex.Row? = bundles.replace(head.whole, in: slot, by: row)
        if let old { freed.add(segment: old.location.segment, bytes: old.bytes) }
        guard row.hasReferences || old?.hasReferences == true else { return }
        references.set(head.references, of: Whole(of: head.whole, in: slot))
    }

    /// Replays one log record, oldest first.
    mutating func replay(
        _ record: ReplicaRecord, of slot: Slot, bodyBytes: Int, at location: LogLocation,
        readBundle: BundleSource = { _ in nil }
    ) {
        let referrers: [Whole] = references.takeReferrers(of: location)
        var subject: (address: Address, slot: Slot)? = record.user.map { ($0, slot) }
        switch record {
        case .bundle:
            return
        case .fanOut(var head):
            let named: Set<Address> = referrers.isEmpty ? [] : Set(head.recipients.map(\.member))
            head.recipients.removeAll { !prepare($0.member, in: $0.slot, for: location, readBundle) }
            replay(head, bodyBytes: bodyBytes)
            // Also without a mailbox: a guest may follow.
            let mailboxes: Int = referrers.count + point(head, to: location)
            shared.share(location, bytes: record.accountedBytes(bodyBytes: bodyBytes), among: mailboxes)
            for whole in referrers where !named.contains(whole.address) {
                shared.noteGuest(inBundleOf: whole, of: location)
            }
            return
        case .sharing(let head, _):
            subject = head.recipients.first.map { ($0.member, $0.slot) }
        default:
            break
        }
        if subject.map({ prepare($0, in: $1, for: location, readBundle) }) ?? true {
            apply(record, of: slot, bodyBytes: bodyBytes, at: location)
        } else if referrers.isEmpty {
            freed.add(segment: location.segment, bytes: record.accountedBytes(bodyBytes: bodyBytes))
        } else {
            shared.share(location, bytes: record.accountedBytes(bodyBytes: bodyBytes), among: referrers.count)
        }
    }

    mutating func takeInvalidBundle() -> Bool { exchange(&hasInvalidBundle, with: false) }

    /// Loads the bundle that a record follows. Returns false if the bundle supersedes the record.
    private mutating func prepare(
        _ address: Address, in slot: Slot, for location: LogLocation, _ readBundle: BundleSource
    ) -> Bool {
        guard accounts.cache.isActive, case let whole = Whole(of: address, in: slot),
            let row = bundles[whole.address, in: slot]
        else { return true }
        guard row.location < location else { return false }
        if row.isIdle { restore(whole, readBundle) }
        return true
    }

    private mutating func restore(_ whole: Whole, _ readBundle: BundleSource) {
        guard let row = bundles[whole.address, in: whole.slot], row.isIdle else { return }
        let body: [UInt8]? = readBundle(row.location)
        guard let bundle = AccountBundle(of: whole.address, read: body) else {
            missing[whole.slot].lose(row)
            if body != nil { hasInvalidBundle = true }
            freed.add(segment: row.location.segment, bytes: row.bytes)
            return bundles[whole.address, in: whole.slot] = nil
        }
        unpack(bundle, of: whole)
        bundles.outdate(whole, freed: &freed)
    }

    /// Finishes the replay.
    mutating func replayed(readBundle: BundleSource = { _ in nil }, into actions: inout [ShardAction]) {
        // The log lacks records that these bundles refer to, so their digests claim too much.
        for whole in references.takeIncomplete() { restore(whole, readBundle) }
        for whole in accounts.cache.residents.keys.sorted() { applyRegisters(of: whole, into: &actions) }
        for row in bundles.rowsBySlot.joined() where row.isIdle { expiryQueue.note(row.summary.expiry, in: row.whole) }
        shared.releaseUnneeded(freed: &freed)
        flushFreed(into: &actions)
        shared.shrink()
    }

    /// Applies an account's registers after all its records. Only now are its devices known: an older device list would
    /// drop messages that wait for a device added later.
    mutating func applyRegisters(of whole: Address, into actions: inout [ShardAction]) {
        for index in accounts.indices(of: whole) {
            guard let state = accounts[index].register?.state else { continue }
            take(state, at: accounts[index].address, of: accounts[index].slot, from: .lastRecord, into: &actions)
        }
        for index in accounts.indices(of: whole) {
            if accounts[index].isOfWithheld { losses.releaseWithheld(of: whole, &accounts, &presence) }
            guard !accounts[index].mailbox.streams.isEmpty else { continue }
            accounts[index].mailbox.updateStrangers()
            accounts[index].mailbox.forgetSurplus(limits: accounts.limits, freed: &freed)
        }
    }

    /// Applies a record of the log or of a bundle.
    mutating func apply(
        _ record: ReplicaRecord, of slot: Slot, bodyBytes: Int, author: Address? = nil, at location: LogLocation
    ) {
        switch record {
        case .message(let head):
            let index: Int = enter(head.recipient, of: slot)
            accounts[index].add(head, author: author, bodyBytes: bodyBytes)
            expiryQueue.note(head.expiry, in: head.recipient)
            if head.expiry == .expired { losses.noteExpired(head) }
        case .watermark(let watermark):
            let index: Int = enter(watermark.user, of: slot)
            _ = accounts[index].mailbox.acknowledge(
                watermark.key, from: watermark.sender, by: watermark.reader, upTo: watermark.upTo, freed: &freed)
            accounts[index].mailbox.noteSent(watermark.key, atSeconds: watermark.lastSentAtSeconds)
        case .receipt(let receipt):
            let index: Int = enter(receipt.user, of: slot)
            _ = accounts[index].store(
                receipt.progress, as: .init(stream: receipt.key, reader: receipt.reader), freed: &freed)
        case .register(let key, let state):
            // A copy made while emptying a segment may come after a newer record.
            let latest: RegisterState = (accounts.register(key)?.state ?? RegisterState()).merged(with: state)
            var none: [ShardAction] = []
            take(latest, at: key, of: slot, from: .record, into: &none)
        case .lastSeen(let user, let time):
            let index: Int = enter(user, of: slot)
            _ = accounts[index].lastSeen.merge(time)
        case .merged(let slot, let version):
            copies.setMerged(slot, at: version)
        case .restored(let slot, let parts):
            repairs.noteRepaired(parts, of: slot)
        case .lost(let loss):
            let index: Int = enter(loss.user, of: slot)
            _ = accounts[index].mailbox.lose(
                loss.key, from: loss.sender, LostNumbers(from: loss.from, upTo: loss.upTo), freed: &freed)
        case .fanOut(let head):
            replay(head, bodyBytes: bodyBytes)
        case .sharing(let head, let body):
            // If the body has moved, its new record names this mailbox.
            guard let bytes = shared.bytes(at: body) else { break }
            replay(head, bodyBytes: Int(bytes - PendingMessage.headBytesEstimate))
        case .bundle:
            return
        }
        setLocation(record, bodyBytes: bodyBytes, at: location)
    }

    /// Adds a group message to its recipients' mailboxes.
    private mutating func replay(_ head: ReplicaRecord.FanOutHead, bodyBytes: Int) {
        for recipient in head.recipients {
            let index = enter(recipient.member, of: recipient.slot)
            accounts[index].add(head, since: recipient.since, bodyBytes: bodyBytes)
            expiryQueue.note(head.expiry, in: recipient.member)
        }
    }
}
