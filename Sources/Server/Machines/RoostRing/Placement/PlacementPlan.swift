import RoostCore

/// A draft of the table. Members are indices into the sorted member list, zones are indices into the sorted zone names.
struct PlacementPlan {
    let members: [Member]
    /// The zone of each member.
    let zones: [Int]
    /// The maximum number of owners of one slot in one zone.
    let perZone: Int
    let replicas: Int
    /// The target number of replicas of each member.
    let shares: [Int]
    /// The previous owners of each slot that are still members.
    let previous: [[Int]]
    var slots: [[Int]]
    /// The current number of replicas of each member.
    var loads: [Int]
    /// The number of replicas that the members of each zone still need to reach their shares.
    private var zoneNeeds: [Int]

    /// Starts with the part of the previous table that can stay.
    init(members: [Member], previous table: [[NodeID]]) {
        self.members = members
        let names = Set(members.map(\.zone)).sorted()
        var zonePlaces: [String: Int] = [:]
        for (place, name) in names.enumerated() { zonePlaces[name] = place }
        zones = members.map { zonePlaces[$0.zone, default: 0] }
        replicas = Placement.replicaCount(members: members.count)
        perZone = Placement.ownersPerZone(of: members)

        var places: [NodeID: Int] = [:]
        for (place, member) in members.enumerated() { places[member.id] = place }
        previous = table.map { $0.compactMap { places[$0] } }
        slots = Array(repeating: [], count: table.count)
        loads = Array(repeating: 0, count: members.count)
        for slot in slots.indices {
            for owner in previous[slot] where slots[slot].count < replicas {
                guard Self.allows(owner, beside: slots[slot], except: nil, zones: zones, perZone: perZone) else {
                    continue
                }
                slots[slot].append(owner)
                loads[owner] += 1
            }
        }

        var sizes = Array(repeating: 0, count: names.count)
        for zone in zones { sizes[zone] += 1 }
        let perZone = perZone
        shares =
            PlacementShares(
                of: table.count * replicas, slots: table.count, weights: members.map { Int(max(1, $0.weight)) },
                zones: zones,
                capacities: sizes.map { min($0, perZone) * table.count }, held: loads
            ).counts
        zoneNeeds = Array(repeating: 0, count: names.count)
        for member in members.indices { zoneNeeds[zones[member]] += shares[member] - loads[member] }
    }

    /// The number of replicas that a member has above its share.
    func excess(_ member: Int) -> Int { loads[member] - shares[member] }

    /// Whether a member may own the slot together with its other owners. The owner at position `except` is ignored.
    func allows(_ member: Int, in slot: Int, except: Int? = nil) -> Bool {
        Self.allows(member, beside: slots[slot], except: except, zones: zones, perZone: perZone)
    }

    private static func allows(
        _ member: Int, beside owners: [Int], except: Int?, zones: [Int], perZone: Int
    ) -> Bool {
        var inZone = 0
        for (place, owner) in owners.enumerated() {
            if owner == member { return false }
            if place != except, zones[owner] == zones[member] { inZone += 1 }
        }
        return inZone < perZone
    }

    /// Gives every slot all of its owners. Members below their share go first: those of the neediest zone, then the
    /// neediest member. So a member that must be in nearly every remaining slot is never skipped.
    mutating func fill() {
        for slot in slots.indices {
            while slots[slot].count < replicas {
                let allowed: [Int] = members.indices.filter { allows($0, in: slot) }
                let best: Int? = allowed.min { isBetter($0, than: $1, in: slot) }
                guard let best else { preconditionFailure("no owner for slot \(slot) among \(members.count) members") }
                slots[slot].append(best)
                loads[best] += 1
                zoneNeeds[zones[best]] -= 1
            }
        }
    }

    private func isBetter(_ member: Int, than other: Int, in slot: Int) -> Bool {
        let lacks = (excess(member) < 0, excess(other) < 0)
        if lacks.0 != lacks.1 { return lacks.0 }
        let needs = (zoneNeeds[zones[member]], zoneNeeds[zones[other]])
        if needs.0 != needs.1 { return needs.0 > needs.1 }
        return isNeedier(member, than: other, in: slot)
    }

    /// Whether a member is further below its share than another. A hash of slot and member breaks ties, so that the
    /// same two members do not share slot after slot.
    func isNeedier(_ member: Int, than other: Int, in slot: Int) -> Bool {
        let excesses = (excess(member), excess(other))
        if excesses.0 != excesses.1 { return excesses.0 < excesses.1 }
        return lot(of: member, in: slot) < lot(of: other, in: slot)
    }

    private func lot(of member: Int, in slot: Int) -> UInt64 {
        let id = members[member].id
        var random = SeededRandom(seed: id.high ^ id.low &+ UInt64(slot) &* 0x9E37_79B9_7F4A_7C15)
        return random.next()
    }

    /// Whether the owner is new to the slot: moving it again costs nothing.
    func isNew(_ owner: Int, in slot: Int) -> Bool {
        !previous[slot].contains(owner)
    }

    /// Replaces an owner with `taker`.
    mutating func replace(_ owner: Int, by recipient: Int, in slot: Int) {
        guard let place = slots[slot].firstIndex(of: owner) else {
            preconditionFailure("member \(owner) owns no replica of slot \(slot)")
        }
        slots[slot][place] = recipient
        loads[owner] -= 1
        loads[recipient] += 1
    }
}
