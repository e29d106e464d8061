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
}
