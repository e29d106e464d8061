import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// An entry and its records in the log.
extension AccountEntry {
    /// About how many records it has.
    var size: Int { 1 + mailbox.heldMessages + 3 * mailbox.streams.count + mailbox.receipts.entries.count }

    /// Whether no session, check or append has work with it.
    var isAtRest: Bool {
        subscriptions.isEmpty && !isUnchecked && mailbox.isSettled && register?.state == register?.durable
    }

    func isLive(_ record: ReplicaRecord, at location: LogLocation) -> Bool {
        switch record {
        case .message(let head):
            return mailbox.streams[head.key]?.entry(head.number)?.location == location
        case .watermark(let watermark):
            guard let place = mailbox.streams.index(forKey: watermark.key) else { return false }
            return mailbox.streams.values[place].watermarks.contains {
                $0.reader == watermark.reader && $0.upTo == watermark.upTo && $0.segment == location.segment
            }
        case .receipt(let receipt):
            let key = ReceiptTable.Key(stream: receipt.key, reader: receipt.reader)
            return mailbox.receipts.isLive(key, receipt.progress, in: location.segment)
        case .register(_, let state):
            return register?.durable == state && register?.segment == location.segment
        case .lastSeen(_, let time):
            return lastSeen.isLive(time, in: location.segment)
        case .lost(let loss):
            return mailbox.streams[loss.key]?.lost.contains {
                $0.from == loss.from && $0.upTo == loss.upTo && $0.segment == location.segment
            } ?? false
        case .merged, .restored, .fanOut, .sharing, .bundle:
            return false
        }
    }

    /// Notes the location of a record of `bytes`. It or the one that it replaces may become dead.
    mutating func setLocation(
        _ record: ReplicaRecord, bodyBytes: Int, bytes: UInt32, at location: LogLocation, freed: inout FreedSpace
    ) {
        switch record {
        case .message(let head) where head.expiry == .expired:
            let isHeld = mailbox.expire(
                head.key, number: head.number, bodyBytes: bodyBytes, location: location, freed: &freed)
            if !isHeld { freed.add(segment: location.segment, bytes: bytes) }
        case .message(let head):
            let known = mailbox.entry(head.key, number: head.number)
            // Either every device has stored it by now, or this location replaces an earlier one.
            if mailbox.setLocation(location, key: head.key, number: head.number) {
                if let known { freed.add(known) }
            } else {
                freed.add(segment: location.segment, bytes: bytes)
            }
        case .watermark(let watermark):
            mailbox.setWatermarkSegment(
                location.segment, key: watermark.key, by: watermark.reader, upTo: watermark.upTo, freed: &freed)
        case .receipt(let receipt):
            mailbox.receipts.setSegment(
                location.segment, key: .init(stream: receipt.key, reader: receipt.reader), receipt.progress,
                freed: &freed)
        case .register(_, let state):
            setLogged(state, in: location.segment, bytes: bytes, freed: &freed)
        case .lost(let loss):
            mailbox.setLossSegment(
                location.segment, key: loss.key, LostNumbers(from: loss.from, upTo: loss.upTo), freed: &freed)
        case .lastSeen(_, let time):
            let dead = accountState.isDeleted ? location.segment : lastSeen.setLocation(time, in: location.segment)
            freed.add(segment: dead, bytes: PendingMessage.headBytesEstimate)
        case .merged, .restored, .fanOut, .sharing, .bundle:
            break
        }
    }

    /// The record of a reader's mark. That for deleted messages has the time of the latest message, which decides which
    /// finished streams of a sender are remembered longest.
    func record(_ key: StreamKey, from sender: Address, by reader: StreamReader, upTo: StreamNumber) -> ReplicaRecord {
        var mark = ReplicaRequest.Acknowledge(user: address, by: reader, key: key, sender: sender, upTo: upTo)
        if reader == .deleted { mark.lastSentAtSeconds = mailbox.streams[key]?.lastSentAtSeconds ?? 0 }
        return .watermark(mark)
    }

    /// All but its messages.
    var section: AccountBundle.Section {
        var section = AccountBundle.Section(address: address, formerDevices: mailbox.formerDevices)
        var records: [ReplicaRecord] = []
        if let state = register?.durable, state != RegisterState() { records.append(.register(key: address, state)) }
        for (key, stream) in mailbox.streams.elements {
            records += stream.lost.map { .lost(of: address, key, from: stream.sender, $0) }
            // In release 0.7, a device's mark would not rise behind the mark of deleted messages.
            let marks: [InboundStream.Watermark] = stream.watermarks
            for mark in marks.filter({ $0.reader != .deleted }) + marks.filter({ $0.reader == .deleted }) {
                records.append(record(key, from: stream.sender, by: mark.reader, upTo: mark.upTo))
            }
            if !stream.uncounted.isEmpty { section.uncounted.append((key, stream.uncounted)) }
        }
        for (key, receipt) in mailbox.receipts.entries.sorted(by: { $0.key < $1.key }) {
            records.append(.receipt(.init(user: address, key: key.stream, reader: key.reader, receipt.progress)))
        }
        if case let time = lastSeen.time, time > 0 { records.append(.lastSeen(address, at: time)) }
        section.items = records.map { AccountBundle.Item(record: $0) }
        return section
    }

    /// Takes over what only a bundle has, and no record.
    mutating func applyUnlogged(of section: AccountBundle.Section) {
        if !section.formerDevices.isEmpty { mailbox.setFormerDevices(section.formerDevices) }
        for (key, numbers) in section.uncounted { mailbox.setUncounted(numbers, of: key) }
    }

    /// Forgets the messages at such locations, so that they are copied again.
    mutating func forgetMessages(
        where isUnreadable: (LogLocation) -> Bool, freed: inout FreedSpace
    ) -> [MissingData.Message] {
        mailbox.held.filter { $0.message.location.map(isUnreadable) == true }.map { held in
            let number: StreamNumber = held.message.number
            mailbox.forget(held.key, number: number, freed: &freed)
            return .init(user: address, key: held.key, sender: held.sender, author: held.author, number: number)
        }
    }

    // MARK: Copies

    /// The items after the cursor, in order.
    func pieces(after cursor: CopyCursor?, limits: MailboxLimits, isDigest: Bool = false) -> [CopyItem] {
        var items: [CopyItem] = []
        if cursor == nil, let register, register.durable != RegisterState() {
            items.append(.register(address, register.durable))
        }
        if cursor.map({ $0.part <= .stream }) ?? true {
            let surplus = mailbox.surplusStreams(limits: limits)
            for key in mailbox.streams.keys.sorted() where !surplus.contains(key) {
                if let cursor, cursor.part == .stream, key <= cursor.key { continue }
                guard let copy = copy(of: key, isDigest: isDigest) else { continue }
                items.append(.stream(address, copy))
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
            items.append(.receipt(.init(user: address, key: key.stream, reader: key.reader, progress)))
        }
        if lastSeen.time > 0, cursor.map({ $0.part < .lastSeen }) ?? true {
            items.append(.lastSeen(address, at: lastSeen.time))
        }
        return items
    }

    /// A stream's state for another replica. A digest leaves out fully acked messages, because each owner drops those
    /// at its own time.
    private func copy(of key: StreamKey, isDigest: Bool) -> StreamCopy? {
        guard let stream = mailbox.streams[key] else { return nil }
        var copy = StreamCopy(
            key: key, sender: stream.sender, watermarks: [], pending: [], lastSentAtSeconds: stream.lastSentAtSeconds)
        // The order matters. First come skipped numbers, which count for every device. Then come devices that missed
        // messages, with their positions: the mark for deleted messages would otherwise count for them as well.
        let behind = isDigest ? [] : mailbox.devices.filter(stream.hasMissed)
        let gone: [StreamReader] = isDigest ? [] : [.deleted]
        for reader in [.skipped] + behind.flatMap({ [.missed($0), .device($0)] }) + gone + [.person]
            + mailbox.devices.filter({ !behind.contains($0) }).map({ .device($0) })
        {
            // The floor is no ack of a device. A digest has it there, because it lacks the mark of deleted messages.
            let upTo: StreamNumber = isDigest ? stream.progress(of: reader) : stream.mark(of: reader)
            if upTo > 0 { copy.watermarks.append(.init(by: reader, upTo: upTo)) }
        }
        let fullyAcked = isDigest ? stream.fullyAckedUpTo : 0
        let passed = stream.isOfGroup ? max(fullyAcked, stream.goneUpTo) : 0
        copy.lost = stream.lost.compactMap { $0.upTo > passed ? .init(from: $0.from, upTo: $0.upTo) : nil }
        copy.pending = stream.pending.compactMap { $0.location == nil || $0.number <= fullyAcked ? nil : $0.number }
        return copy.watermarks.isEmpty && copy.lost.isEmpty && copy.pending.isEmpty ? nil : copy
    }

    /// Merges the losses and marks of another replica's stream, and returns the records of those that are new.
    ///
    /// A message that is held here is dropped if the other replica knows it to be lost, because readers may have been
    /// told so. This happens when a copy given up for lost comes back.
    mutating func merge(_ stream: StreamCopy, limits: MailboxLimits, freed: inout FreedSpace) -> [ReplicaRecord] {
        let (key, sender): (StreamKey, Address) = (stream.key, stream.sender)
        makeRoom(for: key, from: sender, limits: limits, freed: &freed)
        var records: [ReplicaRecord] = stream.lost.compactMap {
            lose(key, from: sender, LostNumbers(from: $0.from, upTo: $0.upTo), freed: &freed)
        }
        for mark in stream.watermarks
        where mailbox.acknowledge(key, from: sender, by: mark.reader, upTo: mark.upTo, freed: &freed) {
            mailbox.noteSent(key, atSeconds: stream.lastSentAtSeconds)
            records.append(record(key, from: sender, by: mark.reader, upTo: mark.upTo))
        }
        return records
    }

    func runs(missingOf stream: StreamCopy) -> [MissingRun] {
        let held = mailbox.streams[stream.key]
        var runs: [MissingRun] = []
        for number in stream.pending
        where held?.entry(number) == nil && held?.isLost(number) != true
            && !mailbox.isGone(stream.key, number: number)
        {
            if let last = runs.indices.last, runs[last].upTo == number.previous, runs[last].count < Limits.windowMax {
                runs[last].upTo = number
                runs[last].count += 1
            } else {
                runs.append(
                    MissingRun(
                        user: address, sender: stream.sender, key: stream.key, from: number, upTo: number, count: 1))
            }
        }
        return runs
    }
}

/// Consecutive messages of one stream that the other replica holds and this one lacks.
struct MissingRun: Equatable, Sendable {
    let user: Address
    let sender: Address
    let key: StreamKey
    var from: StreamNumber
    var upTo: StreamNumber
    /// The maximum number of messages in the run.
    var count: Int
}
