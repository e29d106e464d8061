import RoostCore

/// The answer of `GET /admin/v1/overview`: the cluster as one node sees it. Times follow the median clock of the nodes.
package struct Overview: Codable, Sendable {
    /// A service outside of the cluster.
    package struct Service: Codable, Sendable {
        package let name: String
        package var failingOn: [String] = []
        package var failingSinceMs: WallTime?
        package var reason: String?
        /// Whether the latest request of each node that has made one succeeded; `nil` if none is known.
        package var hasWorked: Bool?
    }

    package let atMs: WallTime
    /// The node that has asked the others.
    package let node: String
    package var cluster: String?
    /// The cluster's name as a region.
    package var region: String?
    /// The other regions.
    package var regions: [RegionFigures]?
    package var signUp: SignUpComparison?
    package var closing: RegionClosing?
    package var severity = Severity.ok
    package var headline: String = ""
    /// The worst first, and causes before their symptoms.
    package var problems: [Problem] = []
    /// The losses that nobody has accepted; `nil` from an older release.
    package var losses: [LossNote]?
    /// The members that have not told their losses: they do not answer, or their release records none.
    package var lossesUnknownOn: [String]?
    /// True if the node that has asked has records in its log, and no ring.
    package var hasLostRing: Bool?
    /// The nodes that did not answer.
    package var silent: [String] = []
    /// The troubled ones first.
    package var nodes: [OverviewNode] = []
    /// An estimate from the nodes that answer.
    package var accounts: Int = 0
    package var sessions: Int = 0
    package var slots = SlotFigures()
    package var backup: LastBackup?
    /// Whether a missing ``backup`` means that there is none.
    package var backupKnown: Bool = false
    /// How the last run has ended; `nil` if an earlier release or a restore came after it.
    package var backupRun: BackupRunNote?
    package var follower: FollowerNote?
    package var restoringSinceMs: WallTime?
    package var sent = Latency()
    package var delivery = Latency()
    package var sync = Latency()
    package var pauseMaxMs: Double = 0
    package var traffic = Traffic()
    package var waiting = Waiting()
    package var ring: RingFigures?
    /// The newest first.
    package var changes: [ClusterChange] = []
    package var services: [Service] = []
    /// The oldest first.
    package var history: [HistoryPoint] = []

    package init(atMs: WallTime, node: String) {
        (self.atMs, self.node) = (atMs, node)
    }

    package var members: [OverviewNode] { nodes.filter(\.isMember) }

    /// The members that cannot serve their slots.
    package var away: [OverviewNode] { members.filter { $0.absence != nil } }

    /// The node that has asked the others, if it is cut off.
    var cutOffAsker: OverviewNode? { members.first { $0.name == node && $0.state == "cutOff" } }

    /// Adds the actions of operators to ``changes``.
    package mutating func add(_ actions: [ClusterChange]) {
        changes = Array((changes + actions).sorted { $0.atMs > $1.atMs }.prefix(ClusterChange.countMax))
    }

    /// Like `the losses of n2`; `nil` if all members have told theirs.
    package var unknownLosses: String? {
        lossesUnknownOn.flatMap { $0.isEmpty ? nil : "the losses of \(Words.list($0))" }
    }

    /// What an answer about this cluster leaves out, as a sentence; `nil` without other regions.
    package var regionScope: String? {
        guard let region, let regions else { return nil }
        return "This covers only the region \(region), not \(Words.list(regions.map(\.name)))."
    }

    package mutating func removeUserNames() {
        waiting.fullest = []
        for place in (losses ?? []).indices { losses?[place].whose = nil }
    }
}

/// A restart, a new release, epoch or state, or an action of an operator.
package struct ClusterChange: Codable, Equatable, Sendable {
    package static let countMax: Int = 50

    package let atMs: WallTime
    package let kind: String
    package let text: String

    package init(atMs: WallTime, kind: String, text: String) {
        (self.atMs, self.kind, self.text) = (atMs, kind, text)
    }
}

/// One moment of the plots.
package struct HistoryPoint: Codable, Sendable {
    package let atMs: WallTime
    package let messagesIn: Double
    package let messagesOut: Double
    package let refusals: Double
    package let logins: Double
    package let sessions: Int
    package let waiting: Int
    package let nodesAway: Int
    package let sentP50Ms: Double?
    package let sentP99Ms: Double?
    package let syncP99Ms: Double?
    package let pauseMaxMs: Double

    init(_ view: Overview) {
        (atMs, messagesIn, messagesOut) = (view.atMs, view.traffic.messagesIn, view.traffic.messagesOut)
        (refusals, logins) = (view.traffic.refusals.values.sorted().reduce(0, +), view.traffic.logins)
        (sessions, waiting, nodesAway) = (view.sessions, view.waiting.messages, view.away.count)
        (sentP50Ms, sentP99Ms, syncP99Ms) = (view.sent.p50Ms, view.sent.p99Ms, view.sync.p99Ms)
        pauseMaxMs = view.pauseMaxMs
    }
}
