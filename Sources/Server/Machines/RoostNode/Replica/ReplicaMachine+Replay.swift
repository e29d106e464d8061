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

    /// The references of the current bundles, during a start.
    struct References: Sendable {
        fileprivate var byAccount: [Whole: [LogLocation]] = [:]
        fileprivate var byRecord: [LogLocation: [Whole]] = [:]
        /// Whether the last record follows a bundle that the log takes for intact, but that cannot be decoded.
        fileprivate var hasInvalidBundle: Bool = false

        /// Ends the first pass.
        fileprivate mutating func invert() {
            guard !byAccount.isEmpty else { return }
            for (whole, locations) in exchange(&byAccount, with: [:]) {
                for location in locations { byRecord[location, default: []].append(whole) }
            }
        }
    }

    mutating func preview(_ head: BundleHead, of slot: Slot, bodyBytes: Int, at location: LogLocation) {
        cache.isActive = true
        let row = BundleIndex.Row(head, bodyBytes: bodyBytes, at: location)
        let old: BundleIndex.Row? = bundles.replace(head.whole, in: slot, by: row)
        if let old { freed.add(segment: old.location.segment, bytes: old.bytes) }
        guard row.hasReferences || old?.hasReferences == true else { return }
        references.byAccount[Whole(of: head.whole, in: slot)] = row.hasReferences ? head.references : nil
    }

    /// Replays one log record, oldest first.
    mutating func replay(
        _ record: ReplicaRecord, of slot: Slot, bodyBytes: Int, at location: LogLocation,
        readBundle: BundleSource = { _ in nil }
    ) {
        references.invert()
        let referrers: [Whole] = references.byRecord.removeValue(forKey: location) ?? []
        var subject: (address: Address, slot: Slot)? = record.user.map { ($0, slot) }
        switch record {
        case .bundle:
            return
        case .fanOut(var head):
            var share = Share(mailboxes: referrers.count, bytes: record.accountedBytes(bodyBytes: bodyBytes))
            let named: Set<Address> = referrers.isEmpty ? [] : Set(head.recipients.map(\.member))
            for whole in referrers where !named.contains(whole.address) {
                share.guests[whole.address] = Guest(slot: whole.slot, segment: LogLocation.bundleSegment)
            }
            head.recipients.removeAll { !prepare($0.member, in: $0.slot, for: location, readBundle) }
            replay(head, bodyBytes: bodyBytes)
            share.mailboxes += point(head, to: location)
            // Also without a mailbox: a guest may follow.
            return shared[location] = share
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
            shared[location] = Share(mailboxes: referrers.count, bytes: record.accountedBytes(bodyBytes: bodyBytes))
        }
    }

    mutating func takeInvalidBundle() -> Bool { exchange(&references.hasInvalidBundle, with: false) }

    /// Loads the bundle that a record follows. Returns false if the bundle supersedes the record.
    private mutating func prepare(
        _ address: Address, in slot: Slot, for location: LogLocation, _ readBundle: BundleSource
    ) -> Bool {
        guard cache.isActive, case let whole = Whole(of: address, in: slot), let row = bundles[whole.address, in: slot]
        else { return true }
        guard row.location < location else { return false }
        if row.isIdle { restore(whole, readBundle) }
        return true
    }

    private mutating func restore(_ whole: Whole, _ readBundle: BundleSource) {
        guard let row = bundles[whole.address, in: whole.slot], row.isIdle else { return }
        let body: [UInt8]? = readBundle(row.location)
        guard let bundle = AccountBundle(of: whole.address, read: body) else {
            missing[whole.slot].accounts.append(whole.address)
            if body != nil { references.hasInvalidBundle = true }
            freed.add(segment: row.location.segment, bytes: row.bytes)
            return bundles[whole.address, in: whole.slot] = nil
        }
        unpack(bundle, of: whole)
        outdateBundle(of: whole)
    }

    /// Finishes the replay.
    mutating func replayed(readBundle: BundleSource = { _ in nil }, into actions: inout [ShardAction]) {
        references.invert()
        // The log lacks records that these bundles refer to, so their digests claim too much.
        let incomplete = Set(exchange(&references, with: References()).byRecord.values.joined())
        for whole in incomplete.sorted(by: { $0.address < $1.address }) { restore(whole, readBundle) }
        for whole in cache.residents.keys.sorted() { applyRegisters(of: whole, into: &actions) }
        for row in bundles.rowsBySlot.joined() where row.isIdle { expiryQueue.note(row.summary.expiry, in: row.whole) }
        for location in shared.filter({ $0.value.mailboxes == 0 }).keys.sorted() { releaseShare(at: location) }
        flushFreed(into: &actions)
        // A dictionary keeps the memory of removed entries.
        shared = shared.filter { _ in true }
    }

    /// Applies an account's registers after all its records. Only now are its devices known: an older device list would
    /// drop messages that wait for a device added later.
    mutating func applyRegisters(of whole: Address, into actions: inout [ShardAction]) {
        for index in indices(of: whole) {
            guard case let key = entries.keys[index], let value = registers[key]?.state.value else { continue }
            for action in takeAccount(key, of: entries.values[index].slot, value) { actions.append(action) }
        }
        for index in indices(of: whole) {
            if entries.values[index].isOfWithheld { releaseWithheld(afterChangeOf: whole) }
            guard !entries.values[index].mailbox.streams.isEmpty else { continue }
            entries.values[index].mailbox.updateStrangers()
            entries.values[index].mailbox.forgetSurplus(limits: limits, freed: &freed)
        }
    }

    /// Applies a record of the log or of a bundle.
    mutating func apply(
        _ record: ReplicaRecord, of slot: Slot, bodyBytes: Int, author: Address? = nil, at location: LogLocation
    ) {
        switch record {
        case .message(let head):
            let index: Int = enter(head.recipient, of: slot)
            entries.values[index].mailbox.append(
                head.key, from: head.sender, author: author, number: head.number, bodyHash: head.bodyHash,
                bodyBytes: bodyBytes, sentAt: head.sentAt, expiry: head.expiry)
            expiryQueue.note(head.expiry, in: head.recipient)
            if head.expiry == .expired { noteExpired(head) }
        case .watermark(let watermark):
            let index: Int = enter(watermark.user, of: slot)
            _ = entries.values[index].mailbox.acknowledge(
                watermark.key, from: watermark.sender, by: watermark.reader, upTo: watermark.upTo, freed: &freed)
            entries.values[index].mailbox.noteSent(watermark.key, atSeconds: watermark.lastSentAtSeconds)
        case .receipt(let receipt):
            let key = ReceiptTable.Key(stream: receipt.key, reader: receipt.reader)
            _ = store(receipt.progress, as: key, inEntry: enter(receipt.user, of: slot))
        case .register(let key, let state):
            enter(key, of: slot)
            // A copy made while emptying a segment may come after a newer record.
            let latest: RegisterState = registers[key, default: Register()].state.merged(with: state)
            takeRelease(key, latest.value)
            registers[key, default: Register()].state = latest
        case .lastSeen(let user, let time):
            let index: Int = enter(user, of: slot)
            _ = entries.values[index].lastSeen.merge(time)
        case .merged(let slot, let version):
            mergedVersions[slot] = version
        case .restored(let slot, let parts):
            noteRepaired(parts, of: slot)
        case .lost(let loss):
            let index: Int = enter(loss.user, of: slot)
            _ = entries.values[index].mailbox.lose(
                loss.key, from: loss.sender, LostNumbers(from: loss.from, upTo: loss.upTo), freed: &freed)
        case .fanOut(let head):
            replay(head, bodyBytes: bodyBytes)
        case .sharing(let head, let body):
            // If the body has moved, its new record names this mailbox.
            if let share = shared[body] { replay(head, bodyBytes: Int(share.bytes - PendingMessage.headBytesEstimate)) }
        case .bundle:
            return
        }
        setLocation(record, bodyBytes: bodyBytes, at: location)
    }
}
