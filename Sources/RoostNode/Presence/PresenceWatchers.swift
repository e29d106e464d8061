import DequeModule
import OrderedCollections
import RoostCore
import RoostSession

/// The watching sessions of one shard: whom each watches, and what each was shown.
struct PresenceWatchers: Sendable {
    /// How long to wait before repeating a question on permissions.
    static let retryInterval = TimeSpan.milliseconds(500)
    /// Maximum number of sessions updated at once. Many may watch the same person, and messages must not wait for all
    /// of them.
    static let shownAtOnce = 256
    /// The pause before the next ones are updated.
    static let showingPause = TimeSpan.milliseconds(5)

    /// A person or group that sessions of this shard watch.
    struct Watched: Sendable {
        let slot: Slot
        /// The watching sessions and the state shown to each; `nil` if none yet.
        var sessions: [GatewayToken: WatchedState?] = [:]
        var report: PresenceMessage.Report?
        /// The owner that sent the report, which also decides on permissions.
        var source: NodeID?
        /// The known permissions under the rule of the latest report.
        var permissions: [Address: Bool] = [:]
        /// Sessions whose permission is not known yet.
        var unchecked: Set<GatewayToken> = []
        /// Sessions that have paid for this name from `guessLimit`, and wait for the first report.
        var guessing: Set<GatewayToken> = []

        /// Limits the number of permissions. Those of people without a session are kept for a while, because they often
        /// return.
        mutating func forgetPermissions(_ user: (GatewayToken) -> Address?) {
            guard permissions.count > 2 * sessions.count + Limits.presenceBatchMax else { return }
            let present = Set(sessions.keys.compactMap(user))
            permissions = permissions.filter { present.contains($0.key) }
        }
    }

    var watched: [Address: Watched] = [:]
    /// Limits how often an account may watch names that nobody has. Each name takes a token in advance, so that
    /// parallel guesses reveal nothing beyond the limit. The token returns if the name is in use.
    var guessLimit: KeyedBuckets<Address>?
    /// The users that each session watches, in order.
    var bySession: [GatewayToken: [Address]] = [:]
    /// Users with a pending question on permissions, and when to repeat it.
    var visibilityRequests: [Address: Instant] = [:]
    /// Sessions that still have to be updated, by the user whose presence changed.
    var unshown: OrderedDictionary<Address, ArraySlice<GatewayToken>> = [:]
    var nextShowing = Instant.distantFuture
    /// New sessions whose activity was not reported to the owners yet.
    var fresh: [GatewayToken] = []
    /// All other sessions and when to report them again. The interval is constant, so the first entry is always the
    /// next.
    var seenNext: Deque<(session: GatewayToken, at: Instant)> = []
    /// When to report the next portion of both.
    var nextSeenReport = Instant.distantFuture
}
