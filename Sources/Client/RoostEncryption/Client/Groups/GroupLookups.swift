import RoostCore

/// The chains and member lists that groups have asked for on one connection.
struct GroupLookups: Equatable, Sendable {
    /// A draft or an item waits for at most one request that began after it. So no member can hold up a group by
    /// announcing new keys all the time. Ids serve as the clock.
    struct Lookup: Equatable, Sendable {
        /// The last request covers the ids below this one.
        var asked: UInt64 = 0
        /// The last answer covers the ids below this one.
        var answered: UInt64 = 0
    }

    /// A list that somebody knows a newer version of.
    struct Lag: Equatable, Sendable {
        /// How long the missing event may take. A full mailbox leaves events out.
        static let timeout = TimeSpan.seconds(30)
        /// The same while a message of this device waits for it.
        static let draftTimeout: TimeSpan = .seconds(10)

        let version: UInt32
        var fetchAt: WallTime
        /// A member whose view has the newer version.
        var witness: UserName?
    }

    /// A member's view of its own chain that is longer than this device's.
    struct Claim: Equatable, Sendable {
        let group: Address
        let length: UInt32
    }

    /// How many chains, and how many lists, are fetched at a time.
    static let atOnce = 16
    /// The pause after a failed request for a list.
    static let failurePause = TimeSpan.seconds(5)

    var chains: [UserName: Lookup] = [:]
    var lists: [Address: Lookup] = [:]
    /// The groups whose lists were requested.
    var fetching: Set<Address> = []
    var retryAt: [Address: WallTime] = [:]
    /// Groups of the account for which this device may lack a list.
    var followed: Set<Address> = []
    var lags: [Address: Lag] = [:]
    var claims: [UserName: Claim] = [:]
    /// The former members whom the person has heard of while messages went again.
    private var told: [Address: Set<UserName>] = [:]

    /// Notes that there is a newer version of a list.
    mutating func expectEvent(after list: MemberList, until end: WallTime) {
        if let lag = lags[list.group], lag.version == list.version {
            lags[list.group]?.fetchAt = min(lag.fetchAt, end)
        } else {
            lags[list.group] = GroupLookups.Lag(version: list.version, fetchAt: end)
        }
    }

    /// Returns whether a list may be requested now. The answer covers the ids below `id`.
    mutating func beginFetch(of group: Address, below id: UInt64, now: WallTime) -> Bool {
        guard now >= retryAt[group] ?? 0, fetching.count < GroupLookups.atOnce, fetching.insert(group).inserted else {
            return false
        }
        lists[group, default: Lookup()].asked = id
        return true
    }

    /// Returns the lag that the answer ends.
    mutating func listArrived(of group: Address) -> Lag? {
        let asked: UInt64 = lists[group]?.asked ?? 0
        lists[group]?.answered = asked
        followed.remove(group)
        return lags.removeValue(forKey: group)
    }

    /// Returns each former member only once.
    mutating func untold(_ users: [UserName], in group: Address) -> [UserName] {
        users.filter { told[group, default: []].insert($0).inserted }
    }
}
