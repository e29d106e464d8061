import RoostAPI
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
    var device: Rate? { .perSecond(UInt64(sendsPerSecond), burstSeconds: 2) }
    /// The limit for messages of one account.
    var account: Rate? { .perSecond(UInt64(accountSendsPerSecond), burstSeconds: 2) }

    /// The limits for requests to the HTTP resources.
    var requests: RequestRates {
        var rates = RequestRates()
        rates.lookups = RateSettings.perMinute(lookupsPerMinute, burstMinutes: 50)
        rates.logins = RateSettings.perMinute(loginsPerMinute, burstMinutes: 2)
        rates.accounts = RateSettings.perMinute(accountsPerMinute, burstMinutes: 20)
        rates.groups = RateSettings.perMinute(groupsPerMinute, burstMinutes: 10)
        rates.mailboxes = RequestRates.standard.mailboxes
        rates.changes = RequestRates.standard.changes
        rates.chains = RequestRates.standard.chains
        return rates
    }

    private static func perMinute(_ count: Int, burstMinutes: UInt64) -> Rate? {
        guard count > 0 else { return nil }
        return Rate(
            burst: UInt64(count) * burstMinutes, interval: TimeSpan(nanoseconds: 60_000_000_000 / UInt64(count)))
    }
}
