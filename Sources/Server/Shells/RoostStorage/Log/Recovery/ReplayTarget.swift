/// The state of one shard, which a start rebuilds from the log. Calls come from any thread, one at a time.
public protocol ReplayTarget: Sendable {
    /// Receives the bundles of the shard's slots, and then their other records, both in log order. Every shard receives
    /// the records that belong to many slots.
    ///
    /// It throws ``UnreadableRecord`` for a damaged record; any other error aborts the start.
    mutating func replay(_ record: ReplayedRecord, bodies: ReplayBodies) throws

    /// Follows the last record.
    mutating func replayed(bodies: ReplayBodies)
}
