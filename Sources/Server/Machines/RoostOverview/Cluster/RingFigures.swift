import RoostCore

/// The ring in a form that is small enough to draw.
package struct RingFigures: Codable, Sendable {
    /// All slots that have the same owners.
    package struct Arc: Codable, Hashable, Sendable {
        /// Places in ``RingFigures/members``.
        package let owners: [Int]
        /// The owners after the move; empty at rest.
        package let next: [Int]
        package var slots: Int = 1
        /// `ok`, `missingCopies` or `withoutMajority`.
        package var state: String = "ok"

        package init(owners: [Int], next: [Int] = []) {
            (self.owners, self.next) = (owners.sorted(), next.sorted())
        }

        /// A moving slot needs a majority of both sets.
        func hasMajority(without absent: Set<Int>) -> Bool {
            [owners, next].allSatisfy { $0.isEmpty || 2 * $0.count(where: absent.contains) < $0.count }
        }
    }

    /// The move under way, in copies of slots.
    package struct Move: Codable, Sendable {
        package let planned: Int
        package let left: Int
        package let isPaused: Bool
        package let bytesPerSecondMax: UInt64
        package var secondsLeft: Double?

        package init(planned: Int, left: Int, isPaused: Bool, bytesPerSecondMax: UInt64) {
            (self.planned, self.left, self.isPaused) = (planned, left, isPaused)
            self.bytesPerSecondMax = bytesPerSecondMax
        }
    }

    private static let arcsMax: Int = 512

    package let epoch: Epoch
    package let version: Int
    package let members: [String]
    package private(set) var arcs: [Arc]
    package var move: Move?

    /// Takes an arc for each slot.
    package init(epoch: Epoch, version: Int, members: [String], slots: [Arc]) {
        (self.epoch, self.version, self.members, arcs) = (epoch, version, members, Self.merged(slots))
    }

    private static func merged(_ arcs: [Arc]) -> [Arc] {
        var merged: [Arc: Arc] = [:]
        for arc in arcs {
            var key: Arc = arc
            key.slots = 0
            merged[key, default: key].slots += arc.slots
        }
        return merged.values.sorted { left, right in
            if left.owners != right.owners { return left.owners.lexicographicallyPrecedes(right.owners) }
            return left.next == right.next ? left.state < right.state : left.next.lexicographicallyPrecedes(right.next)
        }
    }

    /// Marks and counts the slots that miss owners. In a large ring, an arc then keeps only its first owner.
    mutating func assess(away: [String], full: [String], hanging: [String], accounts: Int) -> SlotFigures {
        let absent = Set(members.indices.filter { away.contains(members[$0]) })
        let unwritable: Set<Int> = absent.union(members.indices.filter { full.contains(members[$0]) })
        let stalled: Set<Int> = unwritable.union(members.indices.filter { hanging.contains(members[$0]) })
        var slots = SlotFigures()
        slots.copies = arcs.map(\.owners.count).min() ?? 0
        for (place, arc) in arcs.enumerated() {
            let copies: Int = arc.owners.count { !absent.contains($0) }
            slots.total += arc.slots
            if copies == 1 { slots.oneCopy += arc.slots }
            if copies < arc.owners.count {
                slots.missingCopies += arc.slots
                arcs[place].state = "missingCopies"
            }
            if !arc.hasMajority(without: absent) {
                slots.withoutMajority += arc.slots
                arcs[place].state = "withoutMajority"
            } else if !arc.hasMajority(without: unwritable) {
                slots.withoutSpace += arc.slots
            } else if !arc.hasMajority(without: stalled) {
                slots.stalled += arc.slots
            }
        }
        slots.usersWithoutMajority = SlotFigures.scaled(accounts, by: slots.withoutMajority, of: slots.total)
        slots.usersMissingCopies = SlotFigures.scaled(accounts, by: slots.missingCopies, of: slots.total)
        slots.usersOneCopy = SlotFigures.scaled(accounts, by: slots.oneCopy, of: slots.total)
        if arcs.count > Self.arcsMax {
            arcs = Self.merged(
                arcs.map { arc in
                    var short = Arc(owners: Array(arc.owners.prefix(1)), next: Array(arc.next.prefix(1)))
                    (short.slots, short.state) = (arc.slots, arc.state)
                    return short
                })
        }
        return slots
    }
}

/// The slots in trouble, and an estimate of their users.
package struct SlotFigures: Codable, Equatable, Sendable {
    package var total: Int = 0
    /// The copies that each slot should have.
    package var copies: Int = 0
    package var withoutMajority: Int = 0
    package var missingCopies: Int = 0
    package var oneCopy: Int = 0
    /// Those that have a majority, but none with free disk space.
    package var withoutSpace: Int = 0
    /// Those whose majority needs a disk that hangs.
    package var stalled: Int = 0
    package var usersWithoutMajority: Int = 0
    package var usersMissingCopies: Int = 0
    package var usersOneCopy: Int = 0

    static func scaled(_ count: Int, by part: Int, of whole: Int) -> Int {
        whole > 0 ? Int(min(Double(count) * Double(part) / Double(whole), 1e15).rounded()) : 0
    }
}
