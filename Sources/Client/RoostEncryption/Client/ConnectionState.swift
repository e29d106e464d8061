import RoostCore

/// What an ``EncryptedSession`` knows for one connection.
struct ConnectionState: Equatable, Sendable {
    private static let missPauseMax: TimeSpan = .seconds(10 * 60)

    var isOnline = false
    var hasLargeGroups = false
    /// When the server was last restored, as its `welcome` says; 0 for never.
    var restoredAt: WallTime = 0
    /// Changes with each restore or loss of any region; 0 for none.
    var lossMark: WallTime = 0
    /// The contacts to ask for because of that, the most recent one last.
    var unchecked: [UserName] = []
    /// Those whose request has no other reason.
    var checking: Set<UserName> = []
    /// When what was sent before had arrived. After a day, the same holds again.
    var drainedAt: WallTime?
    /// The accounts whose keys were requested.
    var fetching: Set<UserName> = []
    /// Of these, the ones to fetch again: the answer on its way may be too old.
    var fetchAgain: Set<UserName> = []
    /// The accounts whose last request was only for the chain.
    var withoutPrekeys: Set<UserName> = []
    var chains: ChainReader = ChainReader()
    var former: FormerHolders = FormerHolders()
    /// Contacts of whom a device has written without knowing the end of its own chain.
    var lagging: Set<UserName> = []
    /// The last answers, by account.
    var fetched: [UserName: FetchedPrekeys] = [:]
    /// Accounts to ask again at a time: the last answer was an error, or lacked a new device's prekey.
    var refetchAt: [UserName: WallTime] = [:]
    /// When a device was first seen in a chain that was known before.
    var learnedAt: [Reader: WallTime] = [:]
    var hasReportedLinking = false
    /// People of whom the person was told that they have no keys.
    var reportedKeyless: Set<UserName> = []
    /// How often an account's keys were fetched in vain.
    var misses: [UserName: Int] = [:]
    /// How many requests for an account's keys have failed in a row.
    var unanswered: [UserName: Int] = [:]
    /// People to whom the person wants to write although the server's chain does not fit.
    var agreed: Set<UserName> = []
    /// How many messages were sent again to a device, and since when.
    var resent: [RepairPeer: Budget] = [:]
    /// How often the views of a person have made this device fetch chains.
    var comparisons: [UserName: Budget] = [:]
    /// When a repair last began a session with a device.
    var repairedAt: [Reader: WallTime] = [:]
    /// How often the reports of a person have made this device fetch their chain.
    var reportFetches: [UserName: Budget] = [:]
    var hasRetiredSessions = false
    /// Recipients whose streams may have numbers that this device does not know of.
    var paused: Set<Address> = []

    /// The id of the prekey that the server has, 0 for none; `nil` before its answer.
    var publishedPrekey: UInt32?
    /// The server's prekey is newer than this device's database.
    var lacksPrivatePrekey = false
    /// The earliest time for the next upload of a prekey.
    var uploadAt: WallTime = 0

    /// The request for `ownChange` that is on its way.
    var changeRequest: EncryptedSession.Request?
    var changeConflicts = 0
    /// The first entry of the last upload of the own chain.
    var uploadedFrom: Int?
    var isUploadingChain: Bool = false
    var poll: LinkPoll = LinkPoll()
    /// When to ask for the account's groups.
    var groupsAt: WallTime = 0
    var groups = GroupLookups()
    var openness: Openness = Openness()
    /// Whether the backlog was opened in an earlier step, so that the history has applied its deletions.
    var isSettled: Bool = false

    var hasDrained: Bool { drainedAt != nil }
    /// The backlog may delete a message. And its old view would tell readers that the chain's lost end will not come.
    var maySendAgain: Bool { isSettled && !isUploadingChain }

    mutating func scheduleRefetch(_ user: UserName, at: WallTime) {
        refetchAt[user] = min(refetchAt[user] ?? .highest, at)
    }

    /// Asks again after a pause that doubles each time.
    mutating func backOff(_ user: UserName, now: WallTime) {
        let count: Int = misses[user, default: 0]
        misses[user] = min(count + 1, 10)
        scheduleRefetch(user, at: now + min(.seconds(1 << UInt64(count)), ConnectionState.missPauseMax))
    }

    /// Whether a draft has found no prekey of this account, and the next question is planned.
    func awaitsPrekey(of user: UserName) -> Bool { reportedKeyless.contains(user) && refetchAt[user] != nil }

    /// Whether the last answer is too old to begin a session. A missing prekey is looked for once for each draft.
    func needsPrekey(of reader: Reader, for draft: Draft, now: WallTime) -> Bool {
        guard let fetched = fetched[reader.user] else { return true }
        return fetched.prekeys[reader] == nil && fetched.nextID <= draft.id
            || now.since(fetched.at) >= EncryptedSession.prekeysFresh
    }

    /// Returns whether the prekey of a device that was just added is still to come.
    mutating func takePrekeys(_ answer: KeysAnswer, _ keys: KeyStore, nextID: UInt64, now: WallTime) -> Bool {
        let readers: [Reader] = keys[answer.user].chain.readers.map { Reader(user: answer.user, device: $0.id) }
        let prekeys: [Reader: [UInt8]] = readers.reduce(into: [:]) { $0[$1] = answer.prekeys[$1.device] }
        fetched[answer.user] = FetchedPrekeys(at: now, nextID: nextID, prekeys: prekeys)
        return readers.contains { (reader: Reader) -> Bool in
            guard prekeys[reader] == nil, reader != Reader(user: keys.own.user, device: keys.own.device) else {
                return false
            }
            return learnedAt[reader].map { now.since($0) < EncryptedSession.newDeviceTimeout } ?? false
        }
    }
}

struct FetchedPrekeys: Equatable, Sendable {
    let at: WallTime
    /// Drafts from this id on are younger than the answer.
    let nextID: UInt64
    let prekeys: [Reader: [UInt8]]
}
