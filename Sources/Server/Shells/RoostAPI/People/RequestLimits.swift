import RoostCore
import RoostServerCore
import RoostTransport
import Synchronization

/// Rate limits for requests that are costly for others. A kind without a rate has no limit.
public typealias RequestRates = [RequestLimits.Kind: Rate]

extension RequestRates {
    /// The default limits: enough for a large telephone book, for typing errors, and for an office behind one address.
    public static let standard: RequestRates = [
        .lookup: Rate(burst: 500, interval: .seconds(6)),
        .login: Rate(burst: 20, interval: .seconds(6)),
        .account: Rate(burst: 200, interval: .seconds(6)),
        .group: Rate(burst: 50, interval: .seconds(60)),
        .mailbox: Rate(burst: 120, interval: .milliseconds(500)),
        .change: Rate(burst: 600, interval: .milliseconds(500)),
        .chain: Rate(burst: 20, interval: .seconds(24 * 60 * 60 / 20)),
        .pass: Rate(burst: 10, interval: .seconds(360)),
        .passes: Rate(burst: 40, interval: .seconds(90)),
    ]
}

/// Counts requests against the limits. Each node counts on its own, in memory. Changes of a chain that are made also
/// count in the account's `Quotas`.
public final class RequestLimits: Sendable {
    /// The limited kinds of request.
    public enum Kind: String, CaseIterable, Sendable {
        /// Account lookups, for each account.
        case lookup
        /// Login attempts, for each name and address.
        case login
        /// New accounts, for each address.
        case account
        /// New groups, for each account.
        case group
        /// Requests for unread messages, message status and joined groups, for each account.
        case mailbox
        /// All requests that can change something, for each account. Each change is synced to three disks, twice.
        case change
        /// Changes of a device chain, for each device. Contacts store the chain for ever.
        case chain
        /// Login attempts that go ahead of strangers, for each device pass.
        case pass
        /// The same for all passes of an account, because each login makes a new one, and for each address.
        case passes
        /// Changes of groups, for each author. Their events wait in all members' mailboxes, however full these are.
        case event
    }

    /// A table with its own lock. The lock is held for a short time that does not depend on the number of requests.
    private final class Counter: Sendable {
        let table: Mutex<RateTable>

        init(_ rate: Rate) {
            table = Mutex(RateTable(rate))
        }
    }

    /// No limits.
    static let none = RequestLimits(RequestRates())

    private let counters: [Kind: Counter]
    private let onLimited: @Sendable (Kind) -> Void

    /// Creates the limits.
    /// - Parameters:
    ///   - rates: the rates.
    ///   - onLimited: called for each refused request, on any thread.
    public init(_ rates: RequestRates = .standard, onLimited: @escaping @Sendable (Kind) -> Void = { _ in }) {
        counters = rates.mapValues(Counter.init)
        self.onLimited = onLimited
    }

    /// Counts one or more requests under `key`. Throws when there were too many.
    public func take(_ kind: Kind, _ key: LimitKey, count: Int = 1) throws(Denial) {
        guard count > 0, let counter = counters[kind] else { return }
        let now = Instant.now
        let tableKey = key.tableKey
        guard let wait = counter.table.withLock({ $0.take(tableKey, UInt64(count), now: now) }) else { return }
        throw refusal(kind, for: wait)
    }

    /// The rate of a kind; `nil` for no limit.
    func rate(of kind: Kind) -> Rate? { counters[kind]?.table.withLock { $0.rate } }

    /// Reports a refused request, and returns its error.
    func refusal(_ kind: Kind, for wait: TimeSpan) -> Denial {
        onLimited(kind)
        return .rateLimited(wait)
    }

    /// How long until the limit allows another request; `nil` if it does now. Counts nothing.
    func wait(_ kind: Kind, _ key: LimitKey) -> TimeSpan? {
        let now = Instant.now
        let tableKey = key.tableKey
        return counters[kind]?.table.withLock { $0.wait(tableKey, now: now) }
    }

    /// Counts a request, and uncounts it when the node or the cluster could not carry it out.
    func counting<Value>(
        _ kind: Kind, _ key: LimitKey, count: Int = 1, _ body: () async throws(Denial) -> Value
    ) async throws(Denial) -> Value {
        try take(kind, key, count: count)
        do throws(Denial) {
            return try await body()
        } catch {
            if error.isTemporary { giveBack(kind, key, count: count) }
            throw error
        }
    }

    /// Uncounts requests.
    func giveBack(_ kind: Kind, _ key: LimitKey, count: Int = 1) {
        let tableKey = key.tableKey
        counters[kind]?.table.withLock { table in
            for _ in 0..<count { table.giveBack(tableKey) }
        }
    }
}
