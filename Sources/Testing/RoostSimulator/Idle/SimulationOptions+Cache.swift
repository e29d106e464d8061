import RoostCore
import RoostMessages

extension SimulationOptions {
    var cachePolicy: CachePolicy {
        var policy = CachePolicy(accountsMax: cacheAccounts, idleTime: .milliseconds(UInt64(idleMilliseconds)))
        policy.insideBytesMax = insideBytes
        return policy
    }

    /// Gives the nodes a cache of this size, and lets people stay away: a session keeps its account in memory.
    public mutating func useCache(of accounts: Int, seed: UInt64) {
        var random = SeededRandom(seed: seed ^ 0x1D1E)
        cacheAccounts = accounts
        idleMilliseconds = [2, 20, 200, 1000][random.below(4)]
        insideBytes = [0, 200, CachePolicy().insideBytesMax][random.below(3)]
        absences = people + random.below(people + 1)
    }

    /// Has its own generator, like the other features.
    mutating func drawCache(seed: UInt64) {
        var random = SeededRandom(seed: seed ^ 0xCAC4E)
        upgrade = random.below(5) == 0 ? 1 : 0
        if random.below(2) == 0 { useCache(of: random.below(3), seed: seed) }
    }

    /// All accounts stay in memory, and the cluster's version stays the same.
    mutating func dropCache() {
        let plain = SimulationOptions()
        (cacheAccounts, idleMilliseconds) = (plain.cacheAccounts, plain.idleMilliseconds)
        (insideBytes, absences, upgrade) = (plain.insideBytes, 0, 0)
    }
}
