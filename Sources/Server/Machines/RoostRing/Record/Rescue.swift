import RoostCore

/// How often the ring was rescued from a lost majority of its voters, and by which decision last.
///
/// Records that majorities decide form one chain. The remaining voters decide a rescue, but the nodes that were taken
/// for lost may have decided otherwise. Then there are two chains, and the one with the later rescue is the cluster.
/// Nodes of the other chain must stop.
public struct Rescue: Comparable, Sendable {
    /// The number of rescues.
    public let count: UInt64
    /// Identifies the members that stayed in the last rescue. If two sides gave each other up, it decides between them.
    public let mark: UInt64

    /// No rescue so far.
    public static let none = Rescue(count: 0, mark: 0)

    /// The next rescue, with the members that stay.
    func next(staying: [NodeID], after hash: [UInt8]) -> Rescue {
        var writer = ByteWriter()
        writer.writeRaw(hash)
        for node in staying { writer.write(node) }
        return Rescue(count: count + 1, mark: EpochRecord.short(SHA256.hash(writer.bytes)))
    }

    /// Orders by count, then by mark.
    public static func < (left: Rescue, right: Rescue) -> Bool {
        (left.count, left.mark) < (right.count, right.mark)
    }
}

extension EpochRecord {
    /// Whether the remaining voters are no majority without these members, so that no record can be decided normally.
    public func needsRescue(without lost: [NodeID]) -> Bool {
        voters.count { !lost.contains($0) } * 2 <= voters.count
    }

    /// The nodes that may each decide on the next record alone when these members are lost: the remaining voters.
    /// Without any, it is the node with the lowest id among the members that may vote or, if there are none, among the
    /// leaving ones. Empty when no member remains.
    public func rescuers(without lost: [NodeID]) -> [NodeID] {
        let voters = voters.filter { !lost.contains($0) }
        guard voters.isEmpty else { return voters }
        let left = members.filter { !lost.contains($0.id) }
        return (EpochRecord.electorate(of: left).first ?? left.first).map { [$0.id] } ?? []
    }

    /// Whether this record and another one of the cluster belong to different chains, as far as the two can tell.
    public func isForked(from other: EpochRecord) -> Bool {
        guard clusterID == other.clusterID else { return false }
        if number == other.number { return self != other }
        return number > other.number ? !descends(from: other) : !other.descends(from: self)
    }
}
