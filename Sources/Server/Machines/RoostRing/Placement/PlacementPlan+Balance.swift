import RoostCore

/// Brings every member to its share with few moves.
extension PlacementPlan {
    /// Moves replicas from members above their share to members below it.
    ///
    /// A replica that is new to its slot moves at no cost; any other costs one move. So new ones go first. Then direct
    /// moves follow, which are as cheap as any detour. The rest takes the cheapest path through other members.
    mutating func balance() {
        giveAway { plan, owner, slot in plan.isNew(owner, in: slot) }
        let hasNew = slots.indices.contains { slot in slots[slot].contains { isNew($0, in: slot) } }
        if !hasNew { giveAway { _, _, _ in true } }
        while exchange() {}
    }

    /// Moves replicas directly from one member to another, slot by slot, as far as `mayGive` allows.
    ///
    /// Each set of receivers visits the slots in an order of its own. With one order for all, new members would share
    /// the same slots, and a later leave would find no other owners for them.
    private mutating func giveAway(_ mayGive: (PlacementPlan, Int, Int) -> Bool) {
        let takers = members.indices.filter { excess($0) < 0 }
        guard !takers.isEmpty else { return }
        var random = SeededRandom(seed: takers.reduce(0) { $0 ^ members[$1].id.high ^ members[$1].id.low })
        for slot in slots.indices.shuffled(using: &random) {
            while let (owner, recipient) = directMove(in: slot, mayGive) { replace(owner, by: recipient, in: slot) }
        }
    }

    /// The owner furthest above its share that can hand this slot to a member below its share, and that member.
    private func directMove(in slot: Int, _ mayGive: (PlacementPlan, Int, Int) -> Bool) -> (Int, Int)? {
        var move: (owner: Int, recipient: Int)?
        for (place, owner) in slots[slot].enumerated() where excess(owner) > 0 && mayGive(self, owner, slot) {
            if let move, excess(move.owner) >= excess(owner) { continue }
            let takers: [Int] = members.indices.filter { excess($0) < 0 && allows($0, in: slot, except: place) }
            if let best = takers.min(by: { isNeedier($0, than: $1, in: slot) }) { move = (owner, best) }
        }
        return move
    }

    /// Moves one replica from a member above its share to one below, through other members: each passes a replica of
    /// one slot to the next. Returns false when no member is above its share.
    ///
    /// Dijkstra's algorithm over the members, ordered by moves and then by steps. Two steps of a shortest path never
    /// conflict: if they entered the same zone of the same slot, a direct step from the first giver to the last
    /// receiver would be shorter.
    private mutating func exchange() -> Bool {
        let step = 1
        let move = members.count + 1
        let unreached = Int.max
        var distances = members.indices.map { excess($0) > 0 ? 0 : unreached }
        guard distances.contains(0) else { return false }
        var origins: [(donor: Int, slot: Int)?] = Array(repeating: nil, count: members.count)
        var isVisited = Array(repeating: false, count: members.count)
        let owned = ownedSlots()

        while true {
            let open: [Int] = members.indices.filter { !isVisited[$0] && distances[$0] != unreached }
            guard let donor = open.min(by: { distances[$0] < distances[$1] }) else { return false }
            if excess(donor) < 0 {
                follow(origins, to: donor)
                return true
            }
            isVisited[donor] = true
            for slot in owned[donor] {
                let distance = distances[donor] + step + (isNew(donor, in: slot) ? 0 : move)
                let place = slots[slot].firstIndex(of: donor)
                for recipient in members.indices where distance < distances[recipient] {
                    guard allows(recipient, in: slot, except: place) else { continue }
                    distances[recipient] = distance
                    origins[recipient] = (donor, slot)
                }
            }
        }
    }

    private func ownedSlots() -> [[Int]] {
        var owned: [[Int]] = Array(repeating: [], count: members.count)
        for slot in slots.indices {
            for owner in slots[slot] { owned[owner].append(slot) }
        }
        return owned
    }

    private mutating func follow(_ origins: [(donor: Int, slot: Int)?], to last: Int) {
        var recipient = last
        while let (donor, slot) = origins[recipient] {
            replace(donor, by: recipient, in: slot)
            recipient = donor
        }
    }
}
