import RoostCore

/// Layer 7, first half: the members of a group, as this client has derived them from the group's events. Only people
/// whom a member has let in are in the list and get keys.
public struct MemberList: Equatable, Sendable {
    /// The signature of a change.
    public struct Signer: Equatable, Sendable {
        /// The devices of the account that made the change.
        public let chain: DeviceChain
        /// The device that signed.
        public let device: DeviceID
        /// The signature over the hash of the list after the change.
        public let signature: [UInt8]

        /// Creates a signer.
        public init(chain: DeviceChain, device: DeviceID, signature: [UInt8]) {
            self.chain = chain
            self.device = device
            self.signature = signature
        }

        /// Whether its keys are gone, as after a new identity. Nothing then tells its signature from a forged one.
        var isUnknown: Bool { !(chain.devices + chain.removed).contains { $0.id == device && $0.keys != nil } }

        func hasSigned(_ bytes: [UInt8], label: StaticString = "Roost 1 members") -> Bool {
            do throws(Refused) {
                let key = try chain.writerKeys(of: device).signing
                try Primitives.check(signature, of: bytes, label: label, key: key)
                return true
            } catch {
                return false
            }
        }
    }

    /// How many versions can be compared with the views of others.
    public static let versionsMax = 1000

    /// The group.
    public let group: Address
    /// The number of the last change.
    public private(set) var version: UInt32
    /// Whether people can join by the invitation link, and so without a signature.
    public private(set) var isLinkOpen: Bool
    /// Sorted by their bytes.
    public private(set) var members: [UserName]
    /// The hashes of the last versions, oldest first. The last one belongs to ``version``.
    private(set) var hashes: [[UInt8]]
    /// Until this is true, say nothing in the group.
    public private(set) var isAgreed: Bool
    /// The people whose view of the list counts while it is not agreed.
    public private(set) var trusted: [UserName]
    private var departures: Departures
    /// This device has seen every change after this version.
    private let firstVersion: UInt32
    /// The highest version that this account knew before this list. Proofs of older ones can be replayed.
    private var versionMin: UInt32 = 0

    // MARK: Entering a group

    /// The list that the server shows to somebody who enters a group.
    ///
    /// - Parameters:
    ///   - own: this account.
    ///   - group: the group.
    ///   - version: the number of the last change.
    ///   - isLinkOpen: whether people can join by the invitation link.
    ///   - members: the members, with this account.
    ///   - signer: the member who has added this person.
    ///   - before: the last list, if this person was in the group before. Only people from it are trusted.
    ///   - needsNoProof: nothing can be checked, as after joining by a link, or the list lets nobody new in.
    public init(
        own: UserName, group: Address, version: UInt32, isLinkOpen: Bool, members: [UserName], signer: Signer? = nil,
        before: MemberList? = nil, needsNoProof: Bool = false
    ) {
        let hash = MemberList.hash(group, version: version, isLinkOpen: isLinkOpen, members: members)
        let adder = signer?.chain.user
        let known = before.map { $0.isAgreed ? $0.members : $0.trusted }
        departures = before?.departures ?? Departures()
        if let before {
            departures.note(Array(Set(before.members).subtracting(members)), at: max(version, before.version))
            departures.note(before.returned, at: version)
        }
        trusted = MemberList.sorted((known ?? [adder].compactMap(\.self)) + [own])
        isAgreed = needsNoProof || adder.map(trusted.contains) == true && signer?.hasSigned(hash) == true
        self.group = group
        self.version = version
        self.isLinkOpen = isLinkOpen
        self.members = MemberList.sorted(members)
        hashes = [hash]
        firstVersion = version
    }

    /// An older list than the known ones has valid signatures and views, and may hold people who were removed since.
    mutating func distrustIfOlder(than before: MemberList?, _ lists: [GroupKeys.List]) {
        let known = before.map { $0.isAgreed ? $0.version : max($0.version, $0.versionMin) } ?? 0
        versionMin = lists.filter { $0.group == group }.map(\.version).reduce(known, max)
        if version < versionMin { (isAgreed, trusted) = (false, []) }
    }

    /// The list as an honest server shows it.
    var shown: MembersAnswer { MembersAnswer(group: group, version: version, isLinkOpen: isLinkOpen, members: members) }

    /// Whether events without signatures could have led from this list to another one.
    func allows(_ next: MembersAnswer) -> Bool {
        isAgreed && next.version > version
            && (isLinkOpen || !next.isLinkOpen && Set(next.members).isSubset(of: members))
    }

    /// This person is no longer a member, and the event is missing.
    mutating func leave(_ own: UserName) {
        members.removeAll { $0 == own }
    }

    // MARK: Lost removals

    /// A restore raises the version to the seconds since 2020. Changes alone do not get this far.
    private static let restoredVersionMin: UInt32 = 100_000_000

    /// Whether somebody's warning counts. It holds messages back, so nobody may give one without a restore.
    func heedsWarning(of author: UserName) -> Bool {
        firstVersion >= MemberList.restoredVersionMin && members.contains(author)
    }

    /// The members whose removal a restore has undone. Nobody can confirm a list with them, because the others may
    /// have missed that removal. They are stored as having left at the first version.
    public var returned: [UserName] {
        isAgreed ? [] : members.filter { departures[$0] == firstVersion && !trusted.contains($0) }
    }

    /// The members of a restored list whom this device saw leave after the backup.
    func departed(after saved: UInt32) -> [UserName] {
        members.filter { departures[$0] > saved && !trusted.contains($0) }
    }

    /// Counts members as ``returned``, each at most once, so that the person's answer lasts. Returns the new ones.
    mutating func doubt(_ users: [UserName]) -> [UserName] {
        let new: [UserName] = members.filter { departures[$0] < firstVersion && users.contains($0) }
        guard !new.isEmpty else { return [] }
        trusted = (isAgreed ? members : trusted).filter { !new.contains($0) }
        isAgreed = false
        departures.note(new, at: firstVersion)
        return new
    }

    // MARK: Changes

    /// A change of the group, as the server orders them.
    public struct Change: Equatable, Sendable {
        /// One more than the version before.
        public var version: UInt32
        /// People who were added.
        public var added: [UserName]
        /// People who were removed, or have left.
        public var removed: [UserName]
        /// `nil`: unchanged.
        public var isLinkOpen: Bool?
        /// The signature, which is needed to add people and to open the link.
        public var signer: Signer?
        /// If set, the signature is an invitation with this version.
        var invitedAt: UInt32?

        /// Creates a change.
        public init(
            version: UInt32, added: [UserName] = [], removed: [UserName] = [], isLinkOpen: Bool? = nil,
            signer: Signer? = nil
        ) {
            self.version = version
            self.added = added
            self.removed = removed
            self.isLinkOpen = isLinkOpen
            self.signer = signer
        }
    }

    /// Applies the next change.
    ///
    /// - Returns: People whom the server has added by itself. They are not in the list and get no keys: show them as
    ///   "not added by a member".
    public mutating func apply(_ change: Change) throws(Refused) -> [UserName] {
        guard version < .max, change.version == version + 1 else {
            throw Refused(.members, "a change is missing before version \(change.version)")
        }
        var isOpen = change.isLinkOpen ?? isLinkOpen
        var after = MemberList.sorted(members + change.added).filter { !change.removed.contains($0) }
        let letsIn = isOpen || !Set(after).isSubset(of: members)
        // A new device replays changes that lost ones have signed. Asking the person stops no group that works.
        let asks: Bool = change.signer?.isUnknown == true && (!isAgreed || members.count == 1)
        if letsIn, !isLinkOpen, !asks, !isSigned(change, isLinkOpen: isOpen, members: after) {
            after.removeAll { !members.contains($0) }
            isOpen = false
        } else if letsIn, !isLinkOpen, asks || change.invitedAt ?? firstVersion < firstVersion {
            // The person may have been removed before this device's time. Only a view from now on rules that out.
            if isAgreed { trusted = members }
            (isAgreed, hashes) = (false, [])
        }
        version = change.version
        isLinkOpen = isOpen
        members = after
        departures.note(change.removed, at: version)
        hashes.append(MemberList.hash(group, version: version, isLinkOpen: isLinkOpen, members: members))
        if hashes.count > MemberList.versionsMax { hashes.removeFirst() }
        return change.added.filter { !after.contains($0) }
    }

    /// Whether a member has signed the list as it is after the change, or has invited the person whom it adds.
    private func isSigned(_ change: Change, isLinkOpen: Bool, members after: [UserName]) -> Bool {
        guard let signer = change.signer, members.contains(signer.chain.user) else { return false }
        if let invitedAt = change.invitedAt {
            guard let user = change.added.first, change.added.count == 1, !isLinkOpen, invitedAt <= change.version,
                departures.allows(user, invitedAt: invitedAt)
            else { return false }
            return signer.hasSigned(invitation(of: user, version: invitedAt), label: "Roost 1 invitation")
        }
        return signer.hasSigned(
            MemberList.hash(group, version: change.version, isLinkOpen: isLinkOpen, members: after))
    }

    /// Signs the list as it is after a change that adds people or opens the link.
    public func signature(
        of change: Change, by own: OwnDevice
    ) throws(Refused) -> [UInt8] {
        let after = (members + change.added).filter { !change.removed.contains($0) }
        let hash = MemberList.hash(
            group, version: change.version, isLinkOpen: change.isLinkOpen ?? isLinkOpen, members: after)
        return try own.sign(hash, label: "Roost 1 members")
    }

    private func invitation(of user: UserName, version: UInt32) -> [UInt8] {
        [UInt8](joining: .text(group), .u32(version), .text(user))
    }

    /// Signs the next change. New members believe the whole list, so it must be agreed.
    func sign(adding users: [UserName], isLinkOpen: Bool?, by own: OwnDevice) throws(Refused) -> SignedChange {
        guard isAgreed else { throw Refused(.members, "nobody who is trusted has confirmed the member list yet") }
        guard version < .max else { throw Refused(.members, "the group has had too many changes") }
        let change = Change(version: version + 1, added: users, isLinkOpen: isLinkOpen)
        let invitations = try users.map { user throws(Refused) in
            try own.sign(invitation(of: user, version: change.version), label: "Roost 1 invitation")
        }
        return SignedChange(
            members: users, version: change.version, signature: try signature(of: change, by: own),
            invitations: invitations)
    }

    // MARK: Agreement

    /// The hash of the list at a version; `nil` if it is too old or too new.
    public func hash(of version: UInt32) -> [UInt8]? {
        let index = hashes.count - 1 - (Int(self.version) - Int(version))
        return hashes.indices.contains(index) ? hashes[index] : nil
    }

    /// Compares a sender's view with this list.
    public func compare(_ view: ChainView, with sender: DeviceChain) -> ChainView.Agreement {
        guard let hash = hash(of: view.other) else { return view.other < version ? .older : .hidden }
        return view.compare(with: sender, hash)
    }

    /// A trusted member sees the same list.
    mutating func confirm(by member: UserName) {
        if trusted.contains(member), returned.isEmpty { isAgreed = true }
    }

    /// Agrees to the list if another device of this account confirms it.
    public mutating func confirm(by lists: [GroupKeys.List]) {
        guard returned.isEmpty else { return }
        if lists.contains(where: { $0.group == group && $0.version >= versionMin && $0.hash == hash(of: $0.version) }) {
            isAgreed = true
        }
    }

    /// The person has looked at the list and agrees to it.
    public mutating func confirmByPerson() {
        isAgreed = true
    }

    // MARK: Hash

    /// The hash of a list, whose members may be in any order.
    public static func hash(
        _ group: Address, version: UInt32, isLinkOpen: Bool, members: [UserName]
    ) -> [UInt8] {
        let start = [UInt8](
            joining: .text("Roost 1 members"), .text(group), .u32(version), .u8(isLinkOpen ? 1 : 0))
        return Primitives.hash(sorted(members).reduce(into: start) { $0 += [UInt8].text($1) })
    }

    private static func sorted(_ names: [UserName]) -> [UserName] {
        Set(names).sorted()
    }
}

extension MemberList: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        group = try reader.readAddress()
        version = try reader.readUInt32()
        isLinkOpen = try reader.readBool()
        members = try reader.readList()
        hashes = try reader.readList()
        isAgreed = try reader.readBool()
        trusted = try reader.readList()
        departures = try reader.read()
        firstVersion = try reader.readUInt32()
        versionMin = try reader.readUInt32()
    }

    func write(to writer: inout ByteWriter) {
        writer.write(group)
        writer.writeFixed(version)
        writer.write(isLinkOpen)
        writer.writeList(members)
        writer.writeList(hashes)
        writer.write(isAgreed)
        writer.writeList(trusted)
        writer.write(departures)
        writer.writeFixed(firstVersion)
        writer.writeFixed(versionMin)
    }
}
