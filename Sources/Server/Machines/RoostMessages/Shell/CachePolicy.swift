import RoostCore

/// Which accounts a shard keeps in memory. The others are idle: the log has each of them as one record.
public struct CachePolicy: Equatable, Sendable {
    /// How many users, groups and claims stay besides those with a session.
    public var accountsMax: Int
    /// How long one stays at least after its last use.
    public var idleTime: TimeSpan
    /// How many bytes of messages go into one bundle. It refers to the others.
    public var insideBytesMax: Int = 48 * 1024

    /// Makes a policy.
    public init(accountsMax: Int = 20_000, idleTime: TimeSpan = .seconds(2)) {
        self.accountsMax = accountsMax
        self.idleTime = idleTime
    }
}
