import RoostCore

/// The number of replicas that each member should own: by weight, as whole numbers, within the limits of slots and
/// zones.
///
/// All shares grow by one common factor until a zone or a member is full. A full one is set aside, and the others
/// continue. Zones are checked first: a member of a full zone may never reach its own limit. Each share divided by the
/// number of slots gives a fractional assignment that keeps all rules, so a table with exactly these shares exists (the
/// flow is integral).
struct PlacementShares {
    /// The shares, in the order of the members.
    private(set) var counts: [Int]

    private let slots: Int
    private let weights: [Int]
    private let zones: [Int]
    private let capacities: [Int]
    private let held: [Int]

    /// Divides `total` replicas among the members.
    /// - Parameters:
    ///   - total: the number of replicas.
    ///   - slots: the number of slots; no member owns more replicas than that.
    ///   - weights: the weight of each member, positive.
    ///   - zones: the zone of each member, as an index into `capacities`.
    ///   - capacities: the number of replicas that each zone can own.
    ///   - held: the number of replicas that each member owns now. Shares are preferably rounded up for members that
    ///     would lose a replica otherwise.
    init(of total: Int, slots: Int, weights: [Int], zones: [Int], capacities: [Int], held: [Int]) {
        self.slots = slots
        self.weights = weights
        self.zones = zones
        self.capacities = capacities
        self.held = held
        counts = Array(repeating: 0, count: weights.count)
        var left = total
        var open = Array(weights.indices)
        while !open.isEmpty {
            let weight = open.reduce(0) { $0 + weights[$1] }
            if let zone = capacities.indices.first(where: { isFull($0, open, left: left, weight: weight) }) {
                let inside = open.filter { zones[$0] == zone }
                let room = capacities[zone] - sum(of: zone)
                open.removeAll { zones[$0] == zone }
                divide(room, among: inside)
                left -= room
            } else if let member = open.first(where: { left * weights[$0] > slots * weight }) {
                counts[member] = slots
                open.removeAll { $0 == member }
                left -= slots
            } else {
                round(left, among: open)
                return
            }
        }
    }

    private func sum(of zone: Int) -> Int {
        counts.indices.reduce(0) { zones[$1] == zone ? $0 + counts[$1] : $0 }
    }

    /// Whether the open members of the zone would get more replicas than the zone can own.
    private func isFull(_ zone: Int, _ open: [Int], left: Int, weight: Int) -> Bool {
        var wanted = sum(of: zone) * weight
        for member in open where zones[member] == zone { wanted += min(slots * weight, left * weights[member]) }
        return wanted > capacities[zone] * weight
    }

    /// Divides replicas within one full zone, where only the members' own limits apply.
    private mutating func divide(_ total: Int, among members: [Int]) {
        var left = total
        var open = members
        while true {
            let weight = open.reduce(0) { $0 + weights[$1] }
            guard let member = open.first(where: { left * weights[$0] > slots * weight }) else { break }
            counts[member] = slots
            open.removeAll { $0 == member }
            left -= slots
        }
        round(left, among: open)
    }

    /// Rounds all shares down, then rounds up as many as necessary: first members that own more now, then those that
    /// lost most by rounding.
    private mutating func round(_ total: Int, among members: [Int]) {
        let weight = members.reduce(0) { $0 + weights[$1] }
        var left = total
        for member in members {
            counts[member] = total * weights[member] / weight
            left -= counts[member]
        }
        func order(_ member: Int) -> (Int, Int, Int) {
            (held[member] > counts[member] ? 0 : 1, -(total * weights[member] % weight), member)
        }
        for member in members.sorted(by: { order($0) < order($1) }) where left > 0 {
            guard counts[member] < slots, sum(of: zones[member]) < capacities[zones[member]] else { continue }
            counts[member] += 1
            left -= 1
        }
    }
}
