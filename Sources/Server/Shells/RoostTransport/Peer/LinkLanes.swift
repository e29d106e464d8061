import RoostCore

/// Which shards of a node share a link to a peer, and on whose event loop it runs.
///
/// The shards form lanes, and each lane has one link to each peer. A shard always uses the same link, so its messages
/// stay in order. The peer routes each message by its content, and need not know the lanes.
package struct LinkLanes: Sendable {
    /// With one lane, a single loop would encrypt all traffic to a peer, and a single loop there would decode it.
    private var count: Int { shardCount > 8 ? 4 : 2 }

    private let shardCount: Int

    /// Makes the lanes of a node with this many shards.
    package init(shardCount: Int) {
        self.shardCount = shardCount
    }

    /// All shards in the lane of this one, in order.
    package func lane(of shard: Int) -> [Int] {
        Array(stride(from: shard % count, to: shardCount, by: count))
    }

    /// The shard that runs this shard's link to a peer. It never changes, so the link's events stay in order.
    package func host(of shard: Int, to peer: NodeID) -> Int {
        let lane = lane(of: shard)
        return lane[Int(peer.low % UInt64(lane.count))]
    }
}
