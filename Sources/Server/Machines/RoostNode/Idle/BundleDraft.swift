import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// A bundle that only lacks its bodies.
struct BundleDraft: Sendable {
    /// A shared body goes into the bundles if all its copies take no more than this.
    static let copiedBytesMax: Int = 8 * 1024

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

    /// `nil` if the account has too many records, or a message that is not on disk.
    init?(of whole: Whole, _ accounts: AccountTable, _ bundles: BundleIndex, _ shared: SharedRecords) {
        var summary = BundleHead.Summary(
            digest: accounts.digest(of: whole.address, isFull: false),
            fullDigest: accounts.digest(of: whole.address, isFull: true))
        var sections: [AccountBundle.Section] = []
        var places: [BodyPlace] = []
        var references: [LogLocation] = []
        var room: Int = accounts.cache.policy.insideBytesMax
        for index in accounts.indices(of: whole.address) {
            var section: AccountBundle.Section = accounts[index].section
            summary.addresses &+= 1
            summary.isAccount = summary.isAccount || accounts[index].isAccount
            for held in accounts[index].mailbox.held {
                guard let location = held.message.location else { return nil }
                let bytes = Int(held.message.bodyBytes)
                var item = AccountBundle.Item(record: .message(held.head(for: section.address)), author: held.author)
                if BundleDraft.goesInside(held.message, at: location, room: room, shared) {
                    room -= bytes
                    places.append(bundles.place(of: location, in: Whole(of: section.address, in: accounts[index].slot)))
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
        head = BundleHead(whole: whole.address, summary: summary, references: references)
        (self.whole, bundle, self.places) = (whole, AccountBundle(sections: sections), places)
    }

    private static func goesInside(
        _ message: PendingMessage, at location: LogLocation, room: Int, _ shared: SharedRecords
    ) -> Bool {
        guard location.rangeInBundle == nil, message.expiry != .expired else { return true }
        guard message.bodyBytes <= room else { return false }
        return !message.isShared || shared.mayCopy(location, bytesMax: copiedBytesMax)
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
