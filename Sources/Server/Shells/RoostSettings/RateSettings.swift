import RoostCore

/// Rate limits for expensive requests; 0 means no limit. Each limit allows bursts of a multiple of its rate.
public struct RateSettings: Equatable, Sendable {
    /// Messages per second from one device, with bursts of twice as many.
    public var sendsPerSecond: Int
    /// Messages per second from all devices of an account through one event loop of the node, with bursts of twice as
    /// many.
    public var accountSendsPerSecond: Int
    /// Lookups per minute by one account, with bursts of fifty minutes' worth: a phone book.
    public var lookupsPerMinute: Int
    /// Login attempts per minute for one name from one address, with bursts of two minutes' worth.
    public var loginsPerMinute: Int
    /// New accounts per minute from one address, with bursts of twenty minutes' worth.
    public var accountsPerMinute: Int
    /// New groups per minute by one account, with bursts of ten minutes' worth.
    public var groupsPerMinute: Int

    /// The default settings.
    public static let defaults = RateSettings(
        sendsPerSecond: 2000, accountSendsPerSecond: 4000, lookupsPerMinute: 10, loginsPerMinute: 10,
        accountsPerMinute: 10, groupsPerMinute: 5)

    /// Creates settings.
    public init(
        sendsPerSecond: Int, accountSendsPerSecond: Int, lookupsPerMinute: Int, loginsPerMinute: Int,
        accountsPerMinute: Int, groupsPerMinute: Int
    ) {
        self.sendsPerSecond = sendsPerSecond
        self.accountSendsPerSecond = accountSendsPerSecond
        self.lookupsPerMinute = lookupsPerMinute
        self.loginsPerMinute = loginsPerMinute
        self.accountsPerMinute = accountsPerMinute
        self.groupsPerMinute = groupsPerMinute
    }

    /// The highest possible limit: one per microsecond.
    static let most = 1_000_000

    /// The limit for messages of one device.
    package var device: Rate? { .perSecond(UInt64(sendsPerSecond), burstSeconds: 2) }
    /// The limit for messages of one account.
    package var account: Rate? { .perSecond(UInt64(accountSendsPerSecond), burstSeconds: 2) }
}
