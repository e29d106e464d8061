import GRDB
import RoostCore
import RoostDevice
import RoostEncryption

/// The messages that have waited on the nodes while this device was away.
///
/// Until they are here, the history is that of the last connection: it may lack a group, a lifetime, or the message
/// that a script wants to answer.
public struct Backlog: Sendable {
    /// The backlog is not complete while the keys of one sender are missing, for example from a silent region. That
    /// must not stop messages to others.
    private static let silenceMax: TimeSpan = .seconds(5)
    private static let durationMax: TimeSpan = .seconds(20)

    /// When this connection began to catch up, and when it last brought something.
    private var times: (start: Instant, news: Instant)?
    /// Whether the backlog of this connection has arrived, or nobody waits for its rest.
    private var isOver: Bool = false

    /// Waits until the history has what was sent before the client connected. Returns whether it has.
    ///
    /// It returns `false` at once if the client is not linked or has tried each node in vain, after 5 seconds in which
    /// nothing arrives, and after 20 seconds of catching up.
    @discardableResult
    public static func wait(in client: isolated RoostClient) async -> Bool {
        let start: Instant = client.now.instant
        while !Task.isCancelled, client.store != nil, client.state != .needsLink {
            let isEarly: Bool = client.now.instant.since(start) < silenceMax
            switch client.connection {
            case .online: return true
            case .connecting where isEarly: await client.nextChange()
            case .offline where isEarly && client.network.hasUntriedNode: await client.nextChange()
            case .catchingUp where !client.network.backlog.isOver: await client.nextChange()
            default: return false
            }
        }
        return false
    }

    /// Passes the outbox to the machine. Texts and files wait for the backlog, because it may change their lifetime.
    static func handOver(in history: History, of client: isolated RoostClient) throws {
        let now: DeviceMachine.Time = client.now
        let wasOver: Bool = client.network.backlog.isOver
        client.network.backlog.follow(client.connection, hasNews: !history.effects.events.isEmpty, now: now.instant)
        let isOver: Bool = client.network.backlog.isOver
        if isOver, !wasOver {
            try WaitingLifetimes(history).renew()
            try WritingTimes(history).forgetFinished()
        }
        try history.handOver(
            releases: { client.machine?.encryption.releaseTime(of: $0) },
            to: { content, address in
                guard isOver || content.marks == nil else { return nil }
                let since: WallTime? = try start(of: address, client.machine?.encryption, in: history)
                return try client.machine?.compose(content, to: address, knownSince: since, now: now)
            })
    }

    /// Since when the person knows a name. A history outlasts the keys, or comes from a backup. That takes a scan, so
    /// it is `nil` where it cannot show a new holder.
    private static func start(of name: Address, _ session: EncryptedSession?, in history: History) throws -> WallTime? {
        guard let session, let user = name.user,
            session.keys[user].chain.identity == nil || (session.releaseTime(of: name) ?? 0) > 0
        else { return nil }
        let sql: String = "SELECT min(time) FROM message WHERE conversation = ?"
        let times: [Int64?] = try [history.numbers(sql, [name.text]).first, WritingTimes(history).time(of: name.text)]
        return times.compactMap { $0 }.min().map { WallTime(clamping: $0) }
    }

    private mutating func follow(_ connection: RoostClient.Connection, hasNews: Bool, now: Instant) {
        switch connection {
        case .online: isOver = true
        case .catchingUp:
            let (start, news): (Instant, Instant) = (times?.start ?? now, hasNews ? now : times?.news ?? now)
            times = (start, news)
            if now.since(news) >= Backlog.silenceMax || now.since(start) >= Backlog.durationMax { isOver = true }
        case .connecting, .offline, .stopped: self = Backlog()
        }
    }
}
