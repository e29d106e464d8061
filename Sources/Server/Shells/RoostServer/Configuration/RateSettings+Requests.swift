import RoostAPI
import RoostCore
import RoostSettings

extension RateSettings {
    /// The limits for requests to the HTTP resources.
    var requests: RequestRates {
        var rates = RequestRates.standard
        rates[.lookup] = RateSettings.perMinute(lookupsPerMinute, burstMinutes: 50)
        rates[.login] = RateSettings.perMinute(loginsPerMinute, burstMinutes: 2)
        rates[.account] = RateSettings.perMinute(accountsPerMinute, burstMinutes: 20)
        rates[.group] = RateSettings.perMinute(groupsPerMinute, burstMinutes: 10)
        // By default 5,000, enough to fill four groups one by one, and then one a minute.
        rates[.event] = rates[.group].map { Rate(burst: $0.burst * 100, interval: $0.interval * 5) }
        return rates
    }

    private static func perMinute(_ count: Int, burstMinutes: UInt64) -> Rate? {
        guard count > 0 else { return nil }
        return Rate(
            burst: UInt64(count) * burstMinutes, interval: TimeSpan(nanoseconds: 60_000_000_000 / UInt64(count)))
    }
}
