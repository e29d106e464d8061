import RoostAPI
import RoostCore
import RoostSettings

extension RateSettings {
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
