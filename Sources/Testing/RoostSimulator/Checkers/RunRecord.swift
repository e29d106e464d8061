/// What a run counts for its report.
struct RunRecord {
    /// Messages about presence and typing between nodes.
    var presenceMessages = 0
    /// How often a disk has damaged a log.
    var injuries: Int = 0
    /// How often a data directory was refused.
    var refused = 0
    /// The clients that completed drains have sent away.
    var drained: Int = 0
    /// The loads and evictions of the processes before the current ones.
    var loads: Int = 0
    var evictions: Int = 0
}
