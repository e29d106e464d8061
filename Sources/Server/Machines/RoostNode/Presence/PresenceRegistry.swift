import RoostCore
import RoostFrames
import RoostMessages
import RoostServerCore

/// An owner's presence state: which nodes watch which users, and what they were told. In memory only. Watching nodes
/// subscribe again when the owner restarts and when a slot gets a new version.
struct PresenceRegistry: Sendable {
    /// How long changes are collected, so that each node gets one message for many of them.
    static let gathering = TimeSpan.milliseconds(200)
    /// Minimum time between two progress reports of a group. Its messages arrive faster than anybody looks.
    static let groupPause = TimeSpan.seconds(1)
    /// After this long without a link, a node's sessions count as offline.
    static let nodeTimeout = TimeSpan.seconds(5)
    /// Grace period after becoming an owner: report nobody offline until devices have had time to resubscribe.
    static let gracePeriod = TimeSpan.seconds(3)
    /// How often gateways are asked whether their sessions still exist.
    static let sessionAuditInterval = TimeSpan.seconds(30)
    /// The same after an event that may have lost messages, such as a new version of a slot.
    static let sessionAuditDelay = TimeSpan.seconds(1)

    /// A user or group that nodes watch.
    struct Watched: Sendable {
        let slot: Slot
        let version: SlotVersion
        var hubs: [Hub]
        var report: PresenceMessage.Report?
        /// When it was last reported.
        var reportedAt = Instant.zero
        /// Created when needed. Reset when a register that it depends on changes.
        var rule: PresenceRule?
    }

    /// The shard of a node that receives the reports.
    struct Hub: Sendable {
        let node: NodeID
        let token: GatewayToken
        /// Whether it has the latest report.
        var isUpToDate: Bool
    }

    var watched: [Address: Watched] = [:]
    /// Users whose presence may have changed.
    var changed: Set<Address> = []
    /// Nodes whose link is down, and since when.
    var silent: [NodeID: Instant] = [:]
    /// Nodes among them whose sessions no longer count.
    var gone: Set<NodeID> = []
    /// The end of the grace period for each slot that this node has recently come to own.
    var graceEnds: [Slot: Instant] = [:]
    /// Users whose latest activity is not logged yet, because the minimum time between records has not passed.
    var unlogged = DenseTable<Address, Void>()
    /// Current typing notices.
    var typings = TypingTable()
    /// When to audit the sessions and log delayed activity times.
    var nextUpkeep = Instant.distantFuture
    /// A portion fits into one message.
    var auditSweep = Sweep(portion: Limits.presenceBatchMax)
    var unloggedSweep = Sweep(portion: LastSeen.portion)

    /// When the upkeep starts or continues.
    var nextDeadline: Instant { min(nextUpkeep, auditSweep.nextDeadline, unloggedSweep.nextDeadline) }

    /// Whether there are changes or typing notices to send soon. Asked after every event, so it copies nothing.
    var hasNews: Bool {
        if !changed.isEmpty || !typings.isEmpty { return true }
        return silent.count > gone.count
    }
}
