import RoostCore

/// Checks the rules that every ring must meet.
extension EpochRecord {
    /// The previous hash of the first record.
    static let noHash = [UInt8](repeating: 0, count: SHA256.digestBytes)

    /// The maximum number of voters in a ring.
    static let votersMax = 5

    /// One voter for up to two members, three for up to four, and otherwise five. More would make decisions slower, not
    /// safer.
    static func voterCount(members: Int) -> Int {
        members < 3 ? 1 : members <= 4 ? 3 : votersMax
    }

    /// The members that may vote: those that neither join nor leave or, if there are none, those that join. A joining
    /// member may be removed before any other node has heard of it. As the only voter, it would take the decision with
    /// it.
    static func electorate(of members: [Member]) -> [Member] {
        let fullMembers = members.filter { $0.standing == .member }
        return fullMembers.isEmpty ? members.staying : fullMembers
    }

    /// Chooses the voters among the eligible members, by id. Each zone gets one voter before any gets a second, so that
    /// no zone decides alone.
    static func chooseVoters(_ members: [Member]) -> [NodeID] {
        let members = electorate(of: members)
        let count = voterCount(members: members.count)
        let byZone = Set(members.map(\.zone)).sorted().map { zone in
            members.filter { $0.zone == zone }.map(\.id).sorted()
        }
        var voters: [NodeID] = []
        for round in 0..<count {
            for zone in byZone where round < zone.count && voters.count < count { voters.append(zone[round]) }
        }
        return voters.sorted()
    }

    static func check(_ members: [Member]) throws(RingError) {
        guard !members.isEmpty else { throw .noMembers }
        guard members.count <= Limits.membersMax else {
            throw .tooManyMembers(members.count, limit: Limits.membersMax)
        }
        for member in members { try member.check() }
        for (left, right) in zip(members, members.dropFirst()) {
            if left.id == right.id { throw .duplicateMember(left.id.description) }
            if left.id > right.id { throw .invalid("members are not sorted by id") }
        }
        let names = members.map(\.name).sorted()
        for (left, right) in zip(names, names.dropFirst()) where left == right { throw .duplicateMember(left) }
    }

    /// Whether the epoch and the slots' versions are within the limit of those who read the record.
    var isCountable: Bool {
        number <= .highest && slots.allSatisfy { $0.version <= .highest }
    }

    /// Checks a record from another node.
    func check() throws(RingError) {
        guard number > 0 else { throw .invalid("epoch 0") }
        guard isCountable else { throw .invalid("the epoch or the version of a slot is above \(Limits.counterMax)") }
        guard number > 1 || previousHash == EpochRecord.noHash else { throw .invalid("epoch 1 has a previous record") }
        try EpochRecord.check(members)
        try checkRestoration()
        try checkRegions()
        guard ancestors.count == min(Epoch(1).distance(to: number), EpochRecord.ancestorsMax) else {
            throw .invalid("\(ancestors.count) ancestors of epoch \(number)")
        }
        guard ancestors.first ?? EpochRecord.short(previousHash) == EpochRecord.short(previousHash) else {
            throw .invalid("the previous hash and the ancestors of epoch \(number) disagree")
        }
        guard handoff.bytesPerSecondMax <= Limits.copyBytesPerSecondMax else {
            throw .invalid(
                "the copy limit is at most \(Limits.copyBytesPerSecondMax) bytes a second, or 0 for no limit")
        }
        guard rescue.count < number.rawValue, rescue.count > 0 || rescue == .none else {
            throw .invalid("invalid rescue count \(rescue.count) in epoch \(number)")
        }
        let mayVote = EpochRecord.electorate(of: members).count
        guard mayVote > 0 else { throw .noMembers }
        guard voters.count == EpochRecord.voterCount(members: mayVote) else {
            throw .invalid("\(voters.count) voters for \(mayVote) eligible members")
        }
        let ids = members.map(\.id)
        guard zip(voters, voters.dropFirst()).allSatisfy({ $0 < $1 }), voters.allSatisfy(ids.contains) else {
            throw .invalid("voters are not distinct members, sorted by id")
        }
        for (slot, entry) in slots.enumerated() {
            guard entry.version > 0 else { throw .invalid("slot \(slot) has version 0") }
            guard entry.lossVersion <= entry.version else {
                throw .invalid("slot \(slot) has lost its majority at a future version")
            }
            guard !entry.owners.isEmpty else { throw .invalid("slot \(slot) has no owners") }
            for owners in [entry.owners, entry.next] where !areDistinctMembers(owners) {
                throw .invalid("owners of slot \(slot) are not distinct members")
            }
            guard entry.next.isEmpty || EpochRecord.isOneStep(from: entry.owners, to: entry.next) else {
                throw .invalid("more than one owner of slot \(slot) changes at once")
            }
        }
    }

    /// Whether one member is added, removed or replaced. Of three owners, the two that stay are a majority before and
    /// after.
    static func isOneStep(from owners: [UInt16], to next: [UInt16]) -> Bool {
        let came = next.count { !owners.contains($0) }
        let went = owners.count { !next.contains($0) }
        return came + went > 0 && came <= 1 && went <= 1
    }

    private func areDistinctMembers(_ owners: [UInt16]) -> Bool {
        owners.indices.allSatisfy { owners[$0] < members.count && !owners[..<$0].contains(owners[$0]) }
    }
}
