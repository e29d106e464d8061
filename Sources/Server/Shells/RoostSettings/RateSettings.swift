import RoostCore

/// Rate limits for expensive requests; 0 means no limit. Each limit allows bursts of a multiple of its rate.
public struct RateSettings: Equatable, Sendable {
    /// Messages per second from one device, with bursts of twice as many.
    public var sendsPerSecond: Int = 2000
    /// Messages per second from all devices of an account through one event loop of the node, with bursts of twice as
    /// many.
    public var accountSendsPerSecond: Int = 4000
    /// Lookups per minute by one account, with bursts of fifty minutes' worth: a phone book.
    public var lookupsPerMinute: Int = 10
    /// Login attempts per minute for one name from one address, with bursts of two minutes' worth.
    public var loginsPerMinute: Int = 10
    /// New accounts per minute from one address, with bursts of twenty minutes' worth.
    public var accountsPerMinute: Int = 10
    /// New groups per minute by one account, with bursts of ten minutes' worth.
    public var groupsPerMinute: Int = 5

    /// The highest possible limit: one per microsecond.
    static let most = 1_000_000

    /// The limit for messages of one device.
    package var device: Rate? { .perSecond(UInt64(sendsPerSecond), burstSeconds: 2) }
    /// The limit for messages of one account.
    package var account: Rate? { .perSecond(UInt64(accountSendsPerSecond), burstSeconds: 2) }
}
