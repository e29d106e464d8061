import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRegisters
import RoostServerCore

/// The accounts that a replica has in memory. An account has one entry for its user, group or claim, and one for each
/// part. Callers keep the index of an entry, because each look-up hashes the name. It is valid until a removal.
package struct AccountTable: Sendable {
    /// How much a mailbox may hold.
    var limits = MailboxLimits()
    var cache = AccountCache()
    private var entries = DenseTable<Address, AccountEntry>()
    /// The users with an entry, by slot and name: the order in which a slot is copied.
    private var usersBySlot: [[Address]] = []
    /// All groups with an entry.
    private(set) var groups: Set<Address> = []
    private var lists: [Address: Group] = [:]
    /// The marks of the users who have ever moved.
    private var homeMarks: [Address: HomeMark] = [:]

    package init() {}

    var isEmpty: Bool { entries.isEmpty }

    /// In the order of their indices.
    var allAddresses: [Address] { entries.keys }

    @inline(__always)
    func index(of address: Address) -> Int? { entries.index(forKey: address) }

    // `_read` saves a copy. Unless it is inlined, Swift 6.3 lets the caller use the entry after freeing it.
    // A draft inlines only what is transparent.
    package subscript(index: Int) -> AccountEntry {
        @_transparent _read { yield entries.values[index] }
        @inline(__always) _modify { yield &entries.values[index] }
    }

    /// A copy of an entry.
    subscript(address: Address) -> AccountEntry? { entries[address] }

    /// Adds an entry that does not exist, and returns its index.
    package mutating func add(_ address: Address, of slot: Slot) -> Int {
        let slot: Slot = cache.add(address, of: slot)
        if address.isGroup { groups.insert(address) }
        let row = Int(slot.index)
        while usersBySlot.count <= row { usersBySlot.append([]) }
        usersBySlot[row].insert(address, at: usersBySlot[row].firstIndex { $0 > address } ?? usersBySlot[row].count)
        return entries.append(AccountEntry(address, in: slot), forKey: address)
    }

    /// Removes an account with its parts, and returns their number. Their log records become dead.
    package mutating func remove(_ whole: Address, sessions: inout SessionTable, freed: inout FreedSpace) -> Int {
        guard let resident = cache.residents.removeValue(forKey: whole) else { return 0 }
        groups.remove(whole)
        (lists[whole], homeMarks[whole]) = (nil, nil)
        let row = Int(resident.slot.index)
        for address in resident.addresses {
            if let place = usersBySlot[row].firstIndex(of: address) { usersBySlot[row].remove(at: place) }
            var entry: AccountEntry? = entries.removeValue(forKey: address)
            entry?.wipe(sessions: &sessions, freed: &freed)
        }
        return resident.addresses.count
    }

    // MARK: Finding

    /// A stream of a user's mailbox, without a copy of the whole entry.
    func stream(_ key: StreamKey, of user: Address) -> InboundStream? {
        entries.index(forKey: user).flatMap { entries.values[$0].mailbox.streams[key] }
    }

    /// Removes a message that the log refused.
    mutating func withdraw(_ key: StreamKey, number: StreamNumber, from user: Address) {
        if let index = self.index(of: user) { self[index].withdraw(key, number: number) }
    }

    /// Whether a mailbox or register still needs a record. The buffer saves a copy of the entry.
    func isLive(_ record: ReplicaRecord, at location: LogLocation) -> Bool {
        guard let index = record.user.flatMap({ entries.index(forKey: $0) }) else { return false }
        return entries.values.withUnsafeBufferPointer { $0[index].isLive(record, at: location) }
    }

    func register(_ key: Address) -> StoredRegister? {
        entries.index(forKey: key).flatMap { entries.values[$0].register }
    }

    func registers(failing test: (Address, [UInt8]) -> Bool) -> [Address] {
        entries.values.filter { entry in entry.register.map { !test(entry.address, $0.state.value) } == true }
            .map(\.address).sorted()
    }

    /// The users of a slot with an entry, by name.
    package func users(of slot: Slot) -> [Address] {
        let row = Int(slot.index)
        return row < usersBySlot.count ? usersBySlot[row] : []
    }

    /// The users, groups and claims of a slot that are in memory, by name.
    func residents(of slot: Slot) -> [Address] { Set(users(of: slot).map(\.whole)).sorted() }

    func addresses(of whole: Address) -> [Address] { cache.residents[whole]?.addresses ?? [] }

    /// The indices of an account's entries.
    func indices(of whole: Address) -> [Int] { addresses(of: whole).compactMap { entries.index(forKey: $0) } }

    /// About how many records these entries have.
    func size(of addresses: [Address]) -> Int { addresses.reduce(0) { $0 + (entries[$1]?.size ?? 0) } }

    /// A mark's current value; `nil` if its slot was dropped, or if the loss is now part of a longer one.
    mutating func current(_ mark: Mark) -> (record: ReplicaRecord, slot: Slot)? {
        guard let place = entries.index(forKey: mark.user) else { return nil }
        switch mark {
        case .watermark(_, let key, let reader):
            guard let stream = entries.values[place].mailbox.streams[key] else { return nil }
            let record = self[place].record(key, from: stream.sender, by: reader, upTo: stream.mark(of: reader))
            return (record, self[place].slot)
        case .receipt(let user, let key, let reader):
            guard let receipt = entries.values[place].mailbox.receipts.entries[.init(stream: key, reader: reader)]
            else { return nil }
            return (.receipt(.init(user: user, key: key, reader: reader, receipt.progress)), entries.values[place].slot)
        case .lost(let user, let key, let from):
            guard let stream = entries.values[place].mailbox.streams[key],
                let run = stream.lost.first(where: { $0.from == from })
            else { return nil }
            return (.lost(of: user, key, from: stream.sender, run), entries.values[place].slot)
        case .lastSeen(let user):
            guard entries.values[place].lastSeen.time > 0 else { return nil }
            return (.lastSeen(user, at: entries.values[place].lastSeen.time), entries.values[place].slot)
        }
    }

    /// The withheld losses of a stream up to a number.
    func withheld(_ key: StreamKey, from sender: Address, to user: Address, upTo: StreamNumber) -> NumberRuns {
        guard let index = user.withheld.flatMap({ entries.index(forKey: $0) }),
            let receipt = entries.values[index].mailbox.receipts.entries[.init(stream: key, reader: sender)]
        else { return NumberRuns() }
        return NumberRuns(receipt.progress.expired.runs.compactMap { .init(from: $0.from, upTo: min($0.upTo, upTo)) })
    }

    /// Whether this replica has no durable copy of a message that is not deleted. Being fully acked is not enough: a
    /// new device or a restart takes that back.
    func lacks(_ message: MissingData.Message) -> Bool {
        guard let stream = stream(message.key, of: message.user) else { return false }
        return message.number > stream.goneUpTo && !stream.isLost(message.number)
            && stream.entry(message.number)?.location == nil
    }

    // MARK: Groups

    /// A group's latest member list accepted here, on disk or not.
    func list(of group: Address) -> Group? { lists[group] }

    /// Applies a new member list. A group's mailbox has one virtual device: the sequencer.
    mutating func take(_ list: Group, of id: GroupID, at index: Int, freed: inout FreedSpace) {
        lists[entries.keys[index]] = list
        entries.values[index].mailbox.setDevices([id.asDevice], areFixed: true, freed: &freed)
    }

    // MARK: Homes

    func homeMark(of whole: Address) -> HomeMark? { homeMarks.isEmpty ? nil : homeMarks[whole] }

    /// Returns the former mark.
    mutating func setHomeMark(_ mark: HomeMark?, of user: Address) -> HomeMark? {
        if mark?.stage == .gone { lists[user] = nil }
        return exchange(&homeMarks[user], with: mark)
    }

    func isFenced(_ whole: Address) -> Bool { homeMark(of: whole)?.stage ?? .here != .here }

    /// Whether this region must keep nothing at this address.
    func hasLeft(_ address: Address) -> Bool {
        !homeMarks.isEmpty && homeMarks[address.whole]?.stage == .gone && !address.isRegional
    }

    // MARK: Counting

    func messagesBehindGaps(from sender: Address, to recipient: Address?) -> Int {
        let mailboxes = entries.elements.filter { recipient == nil || $0.0 == recipient }.map(\.1.mailbox)
        return mailboxes.flatMap(\.streams.values).filter { $0.sender == sender }.reduce(0) { count, stream in
            let waiting = stream.pending.drop { $0.number <= stream.fullyAckedUpTo }
            return count + (waiting.first?.number == stream.fullyAckedUpTo.next ? 0 : waiting.count)
        }
    }

    /// The mailboxes of a slot in which messages wait.
    func mailboxSizes(in slot: Slot) -> [MailboxSize] {
        users(of: slot).compactMap { user in
            guard let mailbox = entries[user]?.mailbox, mailbox.pendingMessages > 0 else { return nil }
            let oldest: WallTime? = mailbox.streams.values.compactMap { stream in
                stream.pending.first { $0.number > stream.fullyAckedUpTo }?.sentAt
            }.min()
            return MailboxSize(
                user: user, messages: mailbox.pendingMessages, bytes: mailbox.pendingBytes, oldestSentAt: oldest)
        }
    }

    func count(into counts: inout ShardMachine.Counts) {
        for entry in entries.values {
            counts.cachedAccounts += entry.isAccount ? 1 : 0
            counts.pendingMessages += entry.mailbox.pendingMessages
            counts.pendingBytes += entry.mailbox.pendingBytes
            counts.fullyAckedMessages += entry.mailbox.fullyAckedMessages
        }
        (counts.mailboxes, counts.strayMessages) = (entries.count, strayMessages)
        (counts.loads, counts.evictions) = (cache.loads, cache.evictions)
    }
}
