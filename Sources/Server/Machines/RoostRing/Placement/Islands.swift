import RoostCore

/// Divides members into islands. All owners of a slot are in one island, so a member has few partners.
public struct Islands {
    /// The members of each island that can hold slots, in the order of their numbers.
    public private(set) var groups: [[Member]]
    private let perZone: Int

    /// Groups the members that stay. An island without enough members or zones for a slot counts as part of the next.
    public init(of members: [Member]) {
        perZone = Placement.ownersPerZone(of: members)
        groups = Set(members.map(\.island)).sorted().map { island in members.filter { $0.island == island } }
        while groups.count > 1, let weak = groups.firstIndex(where: { capacity(of: $0) == 0 }) {
            let joining: [Member] = groups.remove(at: weak)
            groups[weak % groups.count] += joining
        }
    }

    /// The slots that a group holds for each slot of a member with weight 1, in sixths; 0 if it cannot hold any.
    /// With three zones, the smallest one sets it.
    private func capacity(of group: [Member]) -> Int {
        let zones: [[Int]] = Array(Dictionary(grouping: group, by: \.zone).values).map { $0.map { 6 * Int($0.weight) } }
        func fits(_ slots: Int) -> Bool {
            let room: [Int] = zones.map { min(perZone * slots, $0.reduce(0) { $0 + min($1, slots) }) }
            return room.reduce(0, +) >= Owners.countMax * slots
        }
        var (low, high): (Int, Int) = (0, zones.joined().reduce(0, +))
        while low < high {
            let middle: Int = (low + high + 1) / 2
            if fits(middle) { low = middle } else { high = middle - 1 }
        }
        return low
    }

    /// The slots of each group, by its capacity. Slots with more owners in a group get its places first, so a slot
    /// that has begun to move goes on.
    func slots(after previous: [[NodeID]]) -> [[Int]] {
        guard groups.count > 1 else { return [Array(previous.indices)] }
        var places: [NodeID: Int] = [:]
        for (place, group) in groups.enumerated() {
            for member in group { places[member.id] = place }
        }
        let homes: [[Int]] = previous.map { $0.compactMap { places[$0] } }
        let whole: [Int] = groups.indices.map { place in
            homes.count { $0 == Array(repeating: place, count: Owners.countMax) }
        }
        let shares: [Int] = PlacementShares(
            of: previous.count, slots: previous.count, weights: groups.map(capacity), zones: groups.map { _ in 0 },
            capacities: [previous.count], held: whole
        ).counts
        var slots: [[Int]] = groups.map { _ in [] }
        var open: [Int] = Array(previous.indices)
        for owners in (0...Owners.countMax).reversed() {
            open.removeAll { slot in
                let wanted: [Int] =
                    owners == 0 ? Array(groups.indices) : homes[slot].filter { homes[slot].count(of: $0) == owners }
                guard let place = wanted.first(where: { slots[$0].count < shares[$0] }) else { return false }
                slots[place].append(slot)
                return true
            }
        }
        return slots.map { $0.sorted() }
    }

    /// 1 if a zone's extra member should go to a small island, or -1 for a large one. With three zones, it is of use
    /// only beside the extra members of the other two.
    private static func preference(among members: [Member]) -> Int {
        Set(members.map(\.zone)).count == Owners.countMax ? -1 : 1
    }

    /// The island for a new member: one with the fewest members of its zone.
    static func island(for member: Member, among members: [Member]) -> Int {
        let staying: [Member] = members.staying
        let sign: Int = preference(among: staying)
        func order(_ island: Int) -> (Int, Int, Int) {
            let mates: [Member] = staying.filter { $0.island == island }
            return (mates.count { $0.zone == member.zone }, sign * mates.count, island)
        }
        return Set(staying.map(\.island)).min { order($0) < order($1) } ?? 0
    }

    /// Deals the members that stay into this many islands, each zone evenly. They keep their islands where they can.
    static func divide(_ members: [Member], into count: Int) -> [Member] {
        var members: [Member] = members
        var sizes: [Int] = Array(repeating: 0, count: count)
        let staying: [Int] = members.indices.filter { members[$0].standing != .leaving }
        let sign: Int = preference(among: staying.map { members[$0] })
        for zone in Set(staying.map { members[$0].zone }).sorted() {
            let places: [Int] = staying.filter { members[$0].zone == zone }
            let present: [Int] = places.map { members[$0].island }
            var seats: [Int] = Array(repeating: places.count / count, count: count)
            let order: [Int] = sizes.indices.sorted {
                (sign * sizes[$0], -present.count(of: $0), $0) < (sign * sizes[$1], -present.count(of: $1), $1)
            }
            for island in order.prefix(places.count % count) { seats[island] += 1 }
            sizes = zip(sizes, seats).map(+)
            var moving: [Int] = []
            for (place, island) in zip(places, present) {
                if island < count, seats[island] > 0 { seats[island] -= 1 } else { moving.append(place) }
            }
            let free: [Int] = seats.indices.flatMap { Array(repeating: $0, count: seats[$0]) }
            for (place, island) in zip(moving, free) { members[place].island = island }
        }
        for place in members.indices { members[place].island %= count }
        return members
    }
}

extension [Int] {
    fileprivate func count(of value: Int) -> Int { count { $0 == value } }
}
