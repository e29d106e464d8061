import RoostCore

/// A draft of the next record. Its slots refer to nodes by id and not by position, so that members can be added and
/// removed.
struct RecordDraft {
    /// One slot's entry.
    struct Entry {
        var version: SlotVersion
        var owners: [NodeID]
        var next: [NodeID]
        var lossVersion: SlotVersion
    }

    let previous: EpochRecord
    private(set) var members: [Member]
    var handoff: HandoffSettings
    private var rescue: Rescue
    var slots: [Entry]
    var clusterVersion: ClusterVersion
    var restoration: Restoration?
    var regions: [Region]

    init(_ record: EpochRecord) {
        previous = record
        members = record.members
        handoff = record.handoff
        rescue = record.rescue
        clusterVersion = record.clusterVersion
        restoration = record.restoration
        regions = record.regions
        func nodes(_ places: [UInt16]) -> [NodeID] { places.map { record.members[Int($0)].id } }
        slots = record.slots.map { entry in
            Entry(
                version: entry.version, owners: nodes(entry.owners), next: nodes(entry.next),
                lossVersion: entry.lossVersion)
        }
    }

    /// The finished record, one epoch after the previous one.
    var record: EpochRecord {
        let members = members.sorted { $0.id < $1.id }
        var places: [NodeID: UInt16] = [:]
        for (place, member) in members.enumerated() { places[member.id] = UInt16(place) }
        let hash = previous.hash
        return EpochRecord(
            clusterID: previous.clusterID, number: previous.number.next, previousHash: hash,
            ancestors: Array(([EpochRecord.short(hash)] + previous.ancestors).prefix(EpochRecord.ancestorsMax)),
            members: members, voters: EpochRecord.chooseVoters(members), handoff: handoff, rescue: rescue,
            slots: slots.map { entry in
                SlotEntry(
                    version: entry.version, owners: entry.owners.compactMap { places[$0] },
                    next: entry.next.compactMap { places[$0] }, lossVersion: entry.lossVersion)
            }, clusterVersion: clusterVersion, restoration: restoration, regions: regions)
    }

    // MARK: Members

    mutating func join(_ member: Member, inPlaceOf old: NodeID? = nil) throws(RingChangeError) {
        if members.contains(where: { $0.id == member.id }) { return try stay(member.id) }
        guard !members.contains(where: { $0.name == member.name }) else { throw .nameTaken(member.name) }
        var member = member
        member.standing = .joining
        member.island = members.first { $0.id == old }?.island ?? Islands.island(for: member, among: members)
        members.append(member)
    }

    mutating func divide(into count: Int) throws(RingChangeError) {
        guard clusterVersion >= EpochRecord.islandsVersion else { throw .needsVersion(EpochRecord.islandsVersion) }
        func isPossible(_ count: Int) -> Bool {
            Islands(of: Islands.divide(members, into: count).staying).groups.count == count
        }
        let counts: ClosedRange<Int> = 1...max(1, members.count / Owners.countMax)
        guard counts.contains(count), isPossible(count) else {
            throw .tooManyIslands(most: counts.last(where: isPossible) ?? 1)
        }
        let divided: [Member] = Islands.divide(members, into: count)
        guard divided != members else { throw .nothingToChange }
        members = divided
    }

    /// Renames a member whose successor has its name, because names in a record are distinct.
    mutating func freeName(of node: NodeID, for successor: Member) {
        guard node != successor.id,
            let place = members.firstIndex(where: { $0.id == node && $0.name == successor.name })
        else { return }
        let old: Member = members[place]
        let suffix = ".old-\(previous.number)"
        members[place] = Member(
            id: old.id, name: "\(old.name.prefix(UserName.lengthMax - suffix.count))\(suffix)", zone: old.zone,
            address: old.address, clientAddress: old.clientAddress, weight: old.weight, standing: old.standing)
        members[place].island = old.island
    }

    mutating func stay(_ node: NodeID) throws(RingChangeError) {
        guard let place = members.firstIndex(where: { $0.id == node }) else { throw .notAMember(node) }
        guard members[place].standing == .leaving else { throw .alreadyMember(members[place].name) }
        members[place].standing = .joining
    }

    mutating func leave(_ node: NodeID) throws(RingChangeError) {
        guard let place = members.firstIndex(where: { $0.id == node }) else { throw .notAMember(node) }
        guard members[place].standing != .leaving else { throw .alreadyLeaving(members[place].name) }
        members[place].standing = .leaving
        guard members.contains(where: { $0.standing != .leaving }) else { throw .wouldBeEmpty }
        stopMoves(to: [node])
    }

    mutating func abort() throws(RingChangeError) {
        guard members.contains(where: { $0.standing != .member }) else { throw .nothingToAbort }
        let coming = members.filter { $0.standing == .joining }.map(\.id)
        for place in members.indices {
            switch members[place].standing {
            case .joining: members[place].standing = .leaving
            case .leaving: members[place].standing = .member
            case .member: break
            }
        }
        guard members.contains(where: { $0.standing != .leaving }) else { throw .wouldBeEmpty }
        stopMoves(to: coming)
    }

    /// Lets slots that lost a majority of their owners continue with the remaining owner. A slot without owners starts
    /// empty on a remaining member. `lossVersion` records this. If a majority of the voters is lost too, the change is
    /// a rescue.
    mutating func goOn(without lost: [NodeID], at time: WallTime) throws(RingChangeError) {
        for node in lost where !members.contains(where: { $0.id == node }) { throw .notAMember(node) }
        for place in members.indices where lost.contains(members[place].id) { members[place].standing = .leaving }
        if !members.contains(where: { $0.standing != .leaving }) {
            // The members that were joining to replace all others are lost: keep the others.
            for place in members.indices where !lost.contains(members[place].id) { members[place].standing = .member }
        }
        let staying = members.staying.map(\.id)
        guard !staying.isEmpty else { throw .wouldBeEmpty }
        stopMoves(to: lost)
        var isLost = false
        for slot in slots.indices {
            let left = slots[slot].owners.filter { !lost.contains($0) }
            guard left.count * 2 <= slots[slot].owners.count else { continue }
            isLost = true
            let version = previous.slots[slot].version.next
            slots[slot] = Entry(
                version: version, owners: left.isEmpty ? [staying[slot % staying.count]] : left, next: [],
                lossVersion: version)
        }
        let isRescue = previous.needsRescue(without: lost)
        if isRescue { rescue = rescue.next(staying: staying, after: previous.hash) }
        guard isLost || isRescue else { throw .nothingLost }
        if isLost { rewind(Rewind(at: time)) }
        dropIdle()
    }

    /// Returns whether the ring can tell of it. Every slot gets a new version, so that no node can use the remaining
    /// data without knowing of the loss.
    @discardableResult
    mutating func rewind(_ rewind: Rewind) -> Bool {
        guard Rewind.isPossible(in: clusterVersion, after: restoration) else { return false }
        restoration = rewind.restoration(after: previous)
        for slot in slots.indices { slots[slot].version = previous.slots[slot].version.next }
        return true
    }

    /// Cancels moves that bring a slot to one of these nodes.
    private mutating func stopMoves(to nodes: [NodeID]) {
        for slot in slots.indices
        where slots[slot].next.contains(where: { nodes.contains($0) && !slots[slot].owners.contains($0) }) {
            slots[slot].version = slots[slot].version.next
            slots[slot].next = []
        }
    }

    /// Removes leaving members that own nothing. Returns whether there were any.
    ///
    /// The record that makes a member leave never removes it: the leaving member may be the only voter for that record,
    /// and would disappear with it. The remaining members decide on the next record.
    @discardableResult
    mutating func dropIdle() -> Bool {
        var owners: Set<NodeID> = []
        for entry in slots {
            owners.formUnion(entry.owners)
            owners.formUnion(entry.next)
        }
        let before = members.count
        members.removeAll { $0.standing == .leaving && !owners.contains($0.id) }
        return members.count < before
    }

    /// Marks joining members as full members once every slot has arrived. Returns whether anything changed.
    mutating func comeToRest() -> Bool {
        let isNews = handoff.planned > 0 || members.contains { $0.standing == .joining }
        for place in members.indices where members[place].standing == .joining { members[place].standing = .member }
        handoff.planned = 0
        return isNews
    }
}
