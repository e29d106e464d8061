import RoostCore
import RoostRing

/// How far a follower has read the journal of each member. It decides whether a round of readings has missed a change.
///
/// A majority of its slot's owners has noted each decided value. So nothing is missed while the members with a silent
/// or broken journal are such a majority nowhere.
public struct ChangeCursor: Codable, Sendable {
    /// A place in the journals of one node.
    public struct Place: Codable, Sendable {
        /// Differs for each start of the node.
        public let process: UInt64
        /// One for each shard.
        public var positions: [Int]

        /// Makes a place.
        public init(process: UInt64, positions: [Int]) { (self.process, self.positions) = (process, positions) }
    }

    /// Where a node's journals end, and whether they reached back to its place.
    public typealias Reading = (end: Place, isUnbroken: Bool)

    /// What a round has shown.
    public enum Verdict: Sendable {
        /// It has all changes since the round before.
        case complete
        /// Changes may be missing. Later rounds go on from here.
        case gap
        /// Too few members have answered. The cursor has not moved.
        case undecided
    }

    private var places: [String: Place] = [:]
    private var members: Set<String> = []
    /// Their journals began during the last round, so perhaps after the others were read.
    private var fresh: Set<String> = []
    private var epoch: Epoch = 0

    /// Makes the cursor of a follower that has read nothing.
    public init() {}

    /// Where to go on at a node.
    public func place(of node: NodeID) -> Place? { places[node.description] }

    /// Takes the readings of the members that have answered. The ring must be from after the readings.
    public mutating func advance(by readings: [NodeID: Reading], in ring: EpochRecord) -> Verdict {
        let present = Set<String>(ring.members.map(\.id.description))
        let answered = Set<String>(readings.keys.map(\.description))
        guard !Self.mayDecide(present.subtracting(answered), in: ring) else { return .undecided }
        let unbroken = Set<String>(readings.filter(\.value.isUnbroken).keys.map(\.description))
        let unknown: Set<String> = present.union(members).subtracting(unbroken.subtracting(fresh))
        // The owners in the rings between two rounds are not known. But a single node decides only as a sole owner.
        let hasGap: Bool =
            Self.mayDecide(unknown, in: ring)
            || epoch != ring.number && unknown.count > (min(members.count, present.count) >= Owners.countMax ? 1 : 0)
        for (node, reading) in readings { places[node.description] = reading.end }
        places = places.filter { present.contains($0.key) }
        (members, epoch, fresh) = (present, ring.number, hasGap ? [] : answered.subtracting(unbroken))
        return hasGap ? .gap : .complete
    }

    private static func mayDecide(_ names: Set<String>, in ring: EpochRecord) -> Bool {
        guard !names.isEmpty else { return false }
        let nodes: [NodeID] = ring.members.map(\.id).filter { names.contains($0.description) }
        let table = RingTable(ring)
        return table.allSlots.contains { slot in
            let owners: Owners = table.owners(of: slot)
            return owners.prefix(owners.currentCount).count(where: nodes.contains) > owners.currentCount / 2
        }
    }
}
