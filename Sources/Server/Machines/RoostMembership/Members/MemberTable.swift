import RoostCore

/// The state of one other node.
struct MemberRecord: Sendable {
    var description: MemberDescription
    var status: MemberStatus
    var incarnation: Incarnation
    var cluster: ClusterID
    var isInRing: Bool
    /// Whether the node has been heard of; false while only the ring record names it.
    var isDiscovered: Bool
    /// The random number of the node's process, which distinguishes it from others with the same identity. `nil` until
    /// it has written to this node since its start.
    var process: UInt64?
    /// The endpoint of that process. Two processes cannot share one.
    var endpoint: IPEndpoint?
    /// When this node learned that the other is dead or has left; unused otherwise.
    var goneSince = Instant.zero

    var id: NodeID { description.id }
    /// Whether the node is probed and receives rumours.
    var isPresent: Bool { status.isPresent }

    var entry: MemberStatusEntry {
        MemberStatusEntry(
            description: description, status: status, incarnation: incarnation, cluster: cluster, isInRing: isInRing)
    }
}

/// The other nodes, ordered by id, which gives the same order in every process.
struct MemberTable: Sendable {
    private(set) var records: [MemberRecord] = []
    /// The number of present nodes.
    private(set) var presentCount = 0

    /// The index of the first node whose id is not below `id`.
    func place(of id: NodeID) -> Int {
        var low = 0
        var high = records.count
        while low < high {
            let middle = (low + high) / 2
            if records[middle].id < id { low = middle + 1 } else { high = middle }
        }
        return low
    }

    func index(of id: NodeID) -> Int? {
        let place = place(of: id)
        return place < records.count && records[place].id == id ? place : nil
    }

    subscript(id: NodeID) -> MemberRecord? {
        index(of: id).map { records[$0] }
    }

    /// Adds a member that the table does not have.
    mutating func insert(_ record: MemberRecord) {
        records.insert(record, at: place(of: record.id))
        presentCount += record.isPresent ? 1 : 0
    }

    mutating func update(at index: Int, _ change: (inout MemberRecord) -> Void) {
        presentCount -= records[index].isPresent ? 1 : 0
        change(&records[index])
        presentCount += records[index].isPresent ? 1 : 0
    }

    mutating func updateAll(_ change: (inout MemberRecord) -> Void) {
        for index in records.indices { update(at: index, change) }
    }

    mutating func removeAll(where isGone: (MemberRecord) -> Bool) {
        records.removeAll(where: isGone)
        presentCount = records.reduce(0) { $0 + ($1.isPresent ? 1 : 0) }
    }

    /// Returns up to `count` distinct nodes that match, in random order.
    func sample(
        _ count: Int, using random: inout SeededRandom, where qualifies: (MemberRecord) -> Bool
    ) -> [MemberRecord] {
        var places = records.indices.filter { qualifies(records[$0]) }
        let taken = min(count, places.count)
        for position in 0..<taken { places.swapAt(position, position + random.below(places.count - position)) }
        return places[..<taken].map { records[$0] }
    }
}
