import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// Turns an account in memory into a bundle.
extension ReplicaMachine {
    /// A bundle that only lacks its bodies.
    struct Draft: Sendable {
        let whole: Whole
        let head: BundleHead
        let bundle: AccountBundle
        /// The bodies that go inside.
        let places: [BodyPlace]

        /// `nil` if a body is unreadable, or the bundle too large.
        func record(with bodies: some Collection<[UInt8]?>) -> LogRecord? {
            guard case let bodies = bodies.compactMap({ $0 }), bodies.count == places.count,
                case let body = bundle.encode(with: bodies), body.count <= AccountBundle.bytesMax
            else { return nil }
            return ReplicaRecord.bundle(head).logRecord(slot: whole.slot, body: body)
        }
    }

    /// A shared body goes into the bundles if all its copies take no more than this.
    static let copiedBytesMax: Int = 8 * 1024

    func addresses(of whole: Address) -> [Address] { cache.residents[whole]?.addresses ?? [] }

    /// The indices of an account's entries.
    func indices(of whole: Address) -> [Int] { addresses(of: whole).compactMap { entries.index(forKey: $0) } }

    /// `nil` if the account has too many records, or a message that is not on disk.
    func draft(of whole: Whole) -> Draft? {
        var summary = BundleHead.Summary(
            digest: digest(of: whole.address, isFull: false), fullDigest: digest(of: whole.address, isFull: true))
        var sections: [AccountBundle.Section] = []
        var places: [BodyPlace] = []
        var references: [LogLocation] = []
        var room: Int = cache.policy.insideBytesMax
        for index in indices(of: whole.address) {
            var section: AccountBundle.Section = section(at: index)
            summary.addresses &+= 1
            summary.isAccount = summary.isAccount || entries.values[index].isAccount
            for held in entries.values[index].mailbox.held {
                guard let location = held.message.location else { return nil }
                let bytes = Int(held.message.bodyBytes)
                var item = AccountBundle.Item(record: .message(held.head(for: section.address)), author: held.author)
                if goesInside(held.message, at: location, room: room) {
                    room -= bytes
                    places.append(place(of: location, for: section.address))
                } else {
                    item.body = .outside(location, bytes: bytes)
                    references.append(location)
                }
                section.items.append(item)
                summary.add(held.message)
            }
            sections.append(section)
        }
        guard sections.reduce(0, { $0 + $1.items.count + 1 }) <= AccountBundle.itemsMax else { return nil }
        return Draft(
            whole: whole, head: BundleHead(whole: whole.address, summary: summary, references: references),
            bundle: AccountBundle(sections: sections), places: places)
    }

    private func goesInside(_ message: PendingMessage, at location: LogLocation, room: Int) -> Bool {
        guard location.rangeInBundle == nil, message.expiry != .expired else { return true }
        guard message.bodyBytes <= room else { return false }
        guard message.isShared, let share = shared[location] else { return true }
        return !share.takesGuests && share.mailboxes * Int(share.bytes) <= ReplicaMachine.copiedBytesMax
    }

    /// All of an entry but its messages.
    func section(at index: Int) -> AccountBundle.Section {
        let address: Address = entries.keys[index]
        let mailbox: Mailbox = entries.values[index].mailbox
        var section = AccountBundle.Section(address: address, formerDevices: mailbox.formerDevices)
        var records: [ReplicaRecord] = []
        if let state = registers[address]?.durable, state != RegisterState() {
            records.append(.register(key: address, state))
        }
        for (key, stream) in mailbox.streams.elements {
            records += stream.lost.map { .lost(of: address, key, from: stream.sender, $0) }
            // A device's mark would not rise if the mark of deleted messages were there already.
            let marks: [InboundStream.Watermark] = stream.watermarks
            for mark in marks.filter({ $0.reader != .deleted }) + marks.filter({ $0.reader == .deleted }) {
                var watermark = ReplicaRequest.Acknowledge(
                    user: address, by: mark.reader, key: key, sender: stream.sender, upTo: mark.upTo)
                if mark.reader == .deleted { watermark.lastSentAtSeconds = stream.lastSentAtSeconds }
                records.append(.watermark(watermark))
            }
            if !stream.uncounted.isEmpty { section.uncounted.append((key, stream.uncounted)) }
        }
        for (key, receipt) in mailbox.receipts.entries.sorted(by: { $0.key < $1.key }) {
            records.append(.receipt(.init(user: address, key: key.stream, reader: key.reader, receipt.progress)))
        }
        if case let time = entries.values[index].lastSeen.time, time > 0 {
            records.append(.lastSeen(address, at: time))
        }
        section.items = records.map { AccountBundle.Item(record: $0) }
        return section
    }
}

extension BundleHead.Summary {
    fileprivate mutating func add(_ message: PendingMessage) {
        messages &+= 1
        messageBytes &+= message.bodyBytes
        if message.expiry.isAhead, !expiry.isAhead || message.expiry < expiry { expiry = message.expiry }
    }
}

extension Mailbox.Held {
    func head(for user: Address) -> ReplicaRecord.MessageHead {
        ReplicaRecord.MessageHead(
            recipient: user, sender: sender, key: key, number: message.number, bodyHash: message.bodyHash,
            sentAt: message.sentAt, expiry: message.expiry)
    }
}
