import RoostCore

/// Messages about presence and typing, between nodes and between the shards of one node.
///
/// Only the time of last activity is stored. All of these messages may be lost: a sender that needs an answer asks
/// again.
public enum PresenceMessage: Equatable, Sendable {
    /// A shard starts or stops watching a user. Sent to the hub for the user's slot on the same node.
    case want(slot: Slot, user: Address, shard: GatewayToken, isWanted: Bool)
    /// A report on a user, forwarded by the hub to a shard that watches them. `source` is the owner that sent it.
    case handed(GatewayToken, Report, source: NodeID)
    /// A node starts or stops watching a user. Sent to one owner, which answers with `report`.
    case watch(slot: Slot, version: SlotVersion, user: Address, hub: GatewayToken, isWatched: Bool)
    /// An owner's reports on users that a node watches.
    case report(GatewayToken, [Report])
    /// Asks which of these watchers may see the user's presence. Sent to the owner that reports on the user; answered
    /// by `visibility`.
    case askVisibility(slot: Slot, version: SlotVersion, token: GatewayToken, user: Address, watchers: [Address])
    /// For each watcher, whether they may see the user's presence.
    case visibility(GatewayToken, user: Address, rule: UInt64, [Visibility])
    /// When devices of these users were last active. Sent to all owners.
    case seen(slot: Slot, version: SlotVersion, [Seen])
    /// An owner's session audit: the sessions it knows of a gateway. The gateway answers for those that no longer
    /// exist.
    case sessionAudit(GatewayToken, [AuditedSession])
    /// Somebody is typing to a user or group. Sent to one owner.
    case typing(slot: Slot, version: SlotVersion, TypingNotice)
    /// Somebody is typing to a session's user. Sent to the gateway.
    case typingFor(GatewayToken, slot: Slot, TypingNotice)
    /// Asks for the recipient's clocks. `asked` is the sender's monotonic clock.
    case clockRequest(GatewayToken, asked: Instant)
    /// The answer with the monotonic clock and the wall clock.
    case clockReply(GatewayToken, asked: Instant, answered: Instant, wallTime: WallTime)

    /// The presence of a user or the progress of a group, and who may see it.
    public struct Report: Equatable, Sendable {
        /// The user or group.
        public var user: Address
        /// The version of the slot at the time of the report.
        public var version: SlotVersion
        /// The state to show.
        public var state: WatchedState
        /// `nil` if everybody may see it. Otherwise each watcher needs permission, which is valid for this rule number.
        public var rule: UInt64?

        /// The rule number of a name that was never registered. Real rules have odd numbers.
        package static let ruleOfUnusedName: UInt64 = 0

        /// Makes a report.
        public init(user: Address, version: SlotVersion, state: WatchedState, rule: UInt64?) {
            self.user = user
            self.version = version
            self.state = state
            self.rule = rule
        }
    }

    /// Whether a watcher may see a user's presence.
    public struct Visibility: Equatable, Sendable {
        /// The watcher.
        public var watcher: Address
        /// Whether the watcher may see it.
        public var isAllowed: Bool

        /// Makes a permission.
        public init(watcher: Address, isAllowed: Bool) {
            self.watcher = watcher
            self.isAllowed = isAllowed
        }
    }

    /// When a device of a user was last active.
    public struct Seen: Equatable, Sendable {
        /// The user.
        public var user: Address
        /// The time by the gateway's clock.
        public var time: WallTime

        /// Makes an entry.
        public init(user: Address, at time: WallTime) {
            self.user = user
            self.time = time
        }
    }

    /// A session in an audit.
    public struct AuditedSession: Equatable, Sendable {
        /// The slot of its mailbox.
        public var slot: Slot
        /// The session.
        public var session: GatewayToken

        /// Makes an entry.
        public init(slot: Slot, session: GatewayToken) {
            self.slot = slot
            self.session = session
        }
    }

    /// The shard that handles the message, on a node with `count` shards.
    package func shard(of count: Int) -> Int {
        switch self {
        case .want(let slot, _, _, _), .watch(let slot, _, _, _, _), .askVisibility(let slot, _, _, _, _),
            .seen(let slot, _, _), .typing(let slot, _, _):
            slot.shard(of: count)
        case .handed(let token, _, _), .report(let token, _), .visibility(let token, _, _, _),
            .sessionAudit(let token, _),
            .typingFor(let token, _, _), .clockReply(let token, _, _, _):
            token.shard
        // All shards of a node share one clock.
        case .clockRequest: 0
        }
    }
}

/// Somebody is typing. Its age is computed from both nodes' clocks, see `PeerClocks`.
public struct TypingNotice: Equatable, Sendable {
    /// The person who is typing.
    public var from: Address
    /// The user or group that should see it.
    public var to: Address
    /// The group in which the person is typing; `nil` in a conversation of two.
    public var group: Address?
    /// Whether the person is recording a voice message.
    public var isRecording: Bool
    /// The notice's age when it was last sent.
    public var age: TimeSpan
    /// The sender's monotonic clock at that time.
    public var stamp: Instant

    /// Makes a notice.
    public init(
        from: Address, to: Address, group: Address? = nil, isRecording: Bool, age: TimeSpan = .milliseconds(0),
        stamp: Instant
    ) {
        self.from = from
        self.to = to
        self.group = group
        self.isRecording = isRecording
        self.age = age
        self.stamp = stamp
    }
}
