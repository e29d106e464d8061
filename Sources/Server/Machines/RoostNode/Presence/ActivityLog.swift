import RoostCore
import RoostMessages
import RoostServerCore

/// Logs when users were last active: the only part of presence that is stored.
struct ActivityLog: Sendable {
    /// Users whose latest activity is not logged yet, because the minimum time between records has not passed.
    private var unlogged = DenseTable<Address, Void>()
    private var sweep = Sweep(portion: LastSeen.portion)

    var isEmpty: Bool { unlogged.isEmpty }

    var nextDeadline: Instant { sweep.nextDeadline }

    mutating func logLater(_ user: Address) { unlogged[user] = () }

    mutating func forget(_ user: Address) { unlogged.removeValue(forKey: user) }

    /// Logs a user's latest activity, unless the last record is too recent.
    mutating func log(
        _ user: Address, _ accounts: inout AccountTable, _ log: inout PendingLog, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let index = accounts.index(of: user) else { return forget(user) }
        guard accounts[index].lastSeen.mayBeLogged(now: now) else { return logLater(user) }
        forget(user)
        accounts[index].lastSeen.loggedAt = now
        let record = ReplicaRecord.lastSeen(user, at: accounts[index].lastSeen.time)
        log.logMark(record, slot: accounts[index].slot, &accounts, into: &actions)
    }

    mutating func beginSweep(now: Instant) { sweep.begin(now: now) }

    /// The next portion of the users who had to wait.
    mutating func takeWaiting(now: Instant) -> [Address] { sweep.take(from: unlogged.keys, now: now) }
}
