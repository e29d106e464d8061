import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// An item of another replica's copy that is being logged.
struct CopiedRecord: Sendable {
    let record: ReplicaRecord
    var body: [UInt8] = []
    /// For a group message that guests may join.
    var name: SharedRecords.Name?
}

/// The log records that several mailboxes need, or that a bundle refers to.
///
/// All mailboxes of a shard share one record of a group message. A mailbox that arrives with a later slot joins as a
/// *guest*, through a record without a body.
package struct SharedRecords: Sendable {
    /// Identifies a group message that was copied from another owner.
    struct Name: Hashable, Sendable {
        let group: Address
        let number: StreamNumber
        let bodyHash: UInt64
        /// The new holder of a name may have a later time, and the cleaner gives guests the time of their host.
        let sentAt: WallTime
    }

    private struct Share: Sendable {
        var mailboxes: Int
        let bytes: UInt32
        /// Whether the record came with a slot, and the cleaner has not reached it.
        var takesGuests: Bool = false
        var guests: [Address: Guest] = [:]
    }

    private struct Guest: Sendable {
        let slot: Slot
        /// The segment of the record that says so.
        var segment: UInt32
    }

    private static let copiedMax: Int = 65_536

    private var shared: [LogLocation: Share] = [:]
    /// The group messages that were copied lately, and those that the log is writing.
    private var copied: [Name: LogLocation] = [:]
    private var unlogged: Set<Name> = []

    package init() {}

    /// The size of a record in the log's count; `nil` if it is not shared.
    package func bytes(at location: LogLocation) -> UInt32? { shared[location]?.bytes }

    func contains(_ location: LogLocation) -> Bool { shared.index(forKey: location) != nil }

    /// Whether a copy of a record for each of its mailboxes fits in these bytes, and no guest can follow.
    func mayCopy(_ location: LogLocation, bytesMax: Int) -> Bool {
        shared[location].map { !$0.takesGuests && $0.mailboxes * Int($0.bytes) <= bytesMax } ?? true
    }

    /// Begins to count the mailboxes that need a record.
    package mutating func share(_ location: LogLocation, bytes: UInt32, among mailboxes: Int) {
        shared[location] = Share(mailboxes: mailboxes, bytes: bytes)
    }

    /// Adds a mailbox that a record in `segment` names. Its earlier such record becomes dead.
    package mutating func addGuest(
        _ user: Address, of slot: Slot, to body: LogLocation, in segment: UInt32, freed: inout FreedSpace
    ) {
        freed.add(segment: shared[body]?.guests[user]?.segment, bytes: PendingMessage.headBytesEstimate)
        shared[body]?.mailboxes += 1
        shared[body]?.guests[user] = Guest(slot: slot, segment: segment)
    }

    /// Notes at a start that a mailbox, which is counted already, is a guest through its bundle.
    mutating func noteGuest(inBundleOf whole: Whole, of body: LogLocation) {
        shared[body]?.guests[whole.address] = Guest(slot: whole.slot, segment: LogLocation.bundleSegment)
    }

    /// Keeps a message's record alive for the bundle of an entry.
    mutating func refer(
        to held: Mailbox.Held, at location: LogLocation, from entry: inout AccountEntry, freed: inout FreedSpace
    ) {
        if !held.message.isShared {
            shared[location] = Share(mailboxes: 1, bytes: held.message.logBytes)
            entry.mailbox.setLocation(location, key: held.key, number: held.message.number, isShared: true)
        }
        let user: Address = entry.address
        freed.add(segment: shared[location]?.guests[user]?.segment, bytes: PendingMessage.headBytesEstimate)
        shared[location]?.guests[user]?.segment = LogLocation.bundleSegment
        shared[location]?.mailboxes += 1
    }

    /// Subtracts a mailbox. A record that no mailbox needs is dead.
    package mutating func release(_ location: LogLocation, freed: inout FreedSpace) {
        guard let index = shared.index(forKey: location) else { return }
        shared.values[index].mailboxes -= 1
        guard shared.values[index].mailboxes <= 0 else { return }
        let share: Share = shared.remove(at: index).value
        freed.add(segment: location.segment, bytes: share.bytes)
        guard !share.guests.isEmpty else { return }
        for segment in share.guests.values.map(\.segment).sorted() {
            freed.add(segment: segment, bytes: PendingMessage.headBytesEstimate)
        }
    }

    /// Ends a start: no guest has followed for these records.
    package mutating func releaseUnneeded(freed: inout FreedSpace) {
        for location in shared.filter({ $0.value.mailboxes == 0 }).keys.sorted() { release(location, freed: &freed) }
    }

    /// Gives back the memory of removed records, which a dictionary keeps.
    mutating func shrink() { shared = shared.filter { _ in true } }

    // MARK: Copying

    func takesGuests(at location: LogLocation) -> Bool { shared[location]?.takesGuests == true }

    /// Lets no further mailbox share a body.
    mutating func close(_ location: LogLocation) { shared[location]?.takesGuests = false }

    /// Lets no further mailbox share an unreadable body. Returns whether one is shared, also with an idle account.
    mutating func close(in damage: [SlotDamage]) -> Bool {
        let locations: [LogLocation] = shared.keys.filter(Array(Set(damage.flatMap(\.parts))).cover)
        for location in locations { shared[location]?.takesGuests = false }
        return !locations.isEmpty
    }

    /// The record for one member's group message; `nil` while the log writes the same body.
    mutating func record(for head: ReplicaRecord.FanOutHead, bodyHash: UInt64, body: [UInt8]) -> CopiedRecord? {
        let name = Name(group: head.group, number: head.number, bodyHash: bodyHash, sentAt: head.sentAt)
        if let location = copied[name], takesGuests(at: location) {
            return CopiedRecord(record: .sharing(head, body: location))
        }
        guard unlogged.insert(name).inserted else { return nil }
        return CopiedRecord(record: .fanOut(head), body: body, name: name)
    }

    /// Handles the log's answer for a copied body; `nil` if it has refused it.
    mutating func copyWritten(_ name: Name, at location: LogLocation?) {
        unlogged.remove(name)
        guard let location else { return }
        if copied.count >= SharedRecords.copiedMax { copied = [:] }
        copied[name] = location
        shared[location]?.takesGuests = true
    }

    // MARK: Cleaning

    func guests(of location: LogLocation) -> [Whole] {
        (shared[location]?.guests ?? [:]).sorted { $0.key < $1.key }.map { Whole(of: $0.key, in: $0.value.slot) }
    }

    func isLive(
        guest head: ReplicaRecord.FanOutHead, of body: LogLocation, in segment: UInt32, _ accounts: AccountTable
    ) -> Bool {
        head.recipients.contains {
            shared[body]?.guests[$0.member]?.segment == segment && accounts.needs($0, head, at: body)
        }
    }

    /// The record with exactly the recipients that still need it at this location, guests included.
    func stillNeeded(
        _ head: ReplicaRecord.FanOutHead, at location: LogLocation, _ accounts: AccountTable
    ) -> ReplicaRecord.FanOutHead {
        var needed: ReplicaRecord.FanOutHead = head
        for guest in guests(of: location) {
            needed.recipients.removeAll { $0.member == guest.address }
            needed.recipients += (accounts[guest.address]?.mailbox.streams.keys ?? []).compactMap {
                FanOut.Recipient(guest.address, in: guest.slot, reading: $0, of: head.group)
            }
        }
        needed.recipients.removeAll { !accounts.needs($0, head, at: location) }
        return needed
    }

    /// The records in these segments by which a mailbox shares the bodies of group messages.
    func guestRecords(of entry: AccountEntry, in segments: [UInt32]) -> [ReplicaRecord] {
        entry.mailbox.held.compactMap { held in
            guard let body = held.message.location, let guest = shared[body]?.guests[entry.address],
                segments.contains(guest.segment),
                let head = ReplicaRecord.FanOutHead(
                    held.head(for: entry.address), author: held.author, slot: entry.slot)
            else { return nil }
            return .sharing(head, body: body)
        }
    }
}

extension AccountTable {
    fileprivate func needs(
        _ reader: FanOut.Recipient, _ head: ReplicaRecord.FanOutHead, at location: LogLocation
    ) -> Bool {
        stream(.ofGroup(head.group, since: reader.since), of: reader.member)?.entry(head.number)?.location == location
    }
}

extension FanOut.Recipient {
    /// `nil` if the stream is not one of the group.
    fileprivate init?(_ member: Address, in slot: Slot, reading key: StreamKey, of group: Address) {
        guard group.isGroup, let since = GroupVersion(exactly: key.stream.rawValue),
            StreamKey.ofGroup(group, since: since) == key
        else { return nil }
        self.init(slot: slot, version: 0, member: member, since: since, floor: 0)
    }
}

extension ReplicaRecord.FanOutHead {
    /// One mailbox's message in the form that can be shared; `nil` if it is not from a group, or has expired.
    init?(_ head: ReplicaRecord.MessageHead, author: Address?, slot: Slot) {
        guard head.expiry != .expired,
            let recipient = FanOut.Recipient(head.recipient, in: slot, reading: head.key, of: head.sender)
        else { return nil }
        self.init(
            group: head.sender, author: author ?? head.sender, number: head.number, sentAt: head.sentAt,
            expiry: head.expiry, recipients: [recipient])
    }
}
