import RoostCore

/// The encryption of one device's messages: which keys to fetch, when to encrypt, what to do about messages
/// that cannot be read.
///
/// A shell passes events and carries out the returned actions. The numbers of messages and their retries are the task
/// of the session with the node, which gets encrypted bodies from here.
public struct EncryptedSession: Equatable, Sendable {
    /// The longest content that fits into a body beside eleven slots.
    public static let contentBytesMax = 50 * 1024
    /// The maximum number of messages that wait to be sent.
    public static let draftsMax = 10_000

    private static let day = TimeSpan.days(1)

    /// All keys.
    public internal(set) var keys: KeyStore
    /// How many messages were refused for each reason. Without faults all are 0.
    public internal(set) var failures: [Refused.Code: Int] = [:]

    var drafts: [Draft] = []
    var copies: SentCopies = SentCopies()
    var unread: [UnreadMessage] = []
    var people: [UserName: PersonState] = [:]
    /// Events and messages of groups that wait for a chain or for the member list, in order.
    var groupItems: [Address: [GroupItem]] = [:]
    /// Member lists that other devices of this account have confirmed.
    var lists: [GroupKeys.List] = []
    /// The next id of a draft or an unread message.
    var nextID: UInt64 = 1
    /// What a restart and a new connection forget.
    var link = ConnectionState()
    var ownChange: ChainChange? {
        didSet { changes.insert(.ownChange) }
    }
    var linking: Linking? {
        didSet { changes.insert(.linking) }
    }
    var changes: Set<SessionRecord> = []
    /// The actions of the current event.
    var output = Output()

    /// The transaction comes first, then the requests.
    struct Output: Equatable, Sendable {
        var transaction: [Action] = []
        var requests: [Action] = []
    }

    /// Creates the session of a new device.
    public init(own: OwnDevice) {
        keys = KeyStore(own: own)
    }

    /// This account.
    public var user: UserName { keys.own.user }

    /// Whether this device is in its account's chain, and knows that the chain is genuine. Before that it can neither
    /// read nor write.
    public var isListed: Bool { keys.isAdded && people[user]?.isVerified == true }

    /// The number of messages that are not `sent`, including those with keys.
    public var draftCount: Int { drafts.count }

    /// The number of messages that could not be opened yet.
    public var unreadCount: Int { unread.count + groupItems.values.reduce(0) { $0 + $1.count } }

    /// How many of them wait only for the answer to a request.
    public var openingCount: Int {
        unreadCount - unread.count { $0.message != nil || people[$0.incoming.place.from]?.hasNewIdentity == true }
    }

    /// Ends an event.
    mutating func finish() -> [Action] {
        changes.formUnion(keys.takeChanges().map(SessionRecord.keys) + copies.takeChanges())
        defer {
            output = Output()
            changes = []
        }
        guard !changes.isEmpty || !output.transaction.isEmpty else { return output.requests }
        return output.transaction + [.save(changes.sorted())] + output.requests
    }

    mutating func tell(_ notice: Notice) {
        output.transaction.append(.notice(notice))
    }

    mutating func ask(_ request: Request) {
        output.requests.append(.request(request))
    }

    mutating func changePerson(_ user: UserName, _ body: (inout PersonState) -> Void) {
        body(&people[user, default: PersonState()])
        changes.insert(.person(user))
    }

    // MARK: Connection

    /// Whether the node of this connection divides messages, and answers requests for many accounts' keys.
    public var hasLargeGroups: Bool { link.hasLargeGroups }

    /// The session with a node is authenticated.
    public mutating func connected(
        hasLargeGroups: Bool = false, restoredAt: WallTime = 0, lostTimes: [WallTime] = [], now: WallTime,
        random: inout some Randomness
    ) -> [Action] {
        link = ConnectionState()
        link.isOnline = true
        link.hasLargeGroups = hasLargeGroups
        (link.restoredAt, link.lossMark) = (restoredAt, IdentityHistory.mark(of: lostTimes + [restoredAt]))
        // A restart may have forgotten these questions.
        let mismatched = people.flatMap { user, person in person.mismatch.map { [user, $0.to] } ?? [] }
        // Drafts that wait for the person ask nothing, and the server may show another identity by now.
        let held: [UserName] = people.filter { $0.value.isUndecided }.map(\.key)
        let authors: [UserName] = unread.filter { $0.message == nil }.map(\.incoming.place.from)
        for user in Set([user] + authors + mismatched + held).sorted() { fetchKeys(of: user) }
        continueLinking(now: now)
        pump(now: now, random: &random)
        return finish()
    }

    /// The connection is lost. Nothing is encrypted until the next one.
    public mutating func disconnected() {
        link = ConnectionState()
    }

    /// The backlog has arrived.
    public mutating func drained(now: WallTime, random: inout some Randomness) -> [Action] {
        // A sender key can wait for an agreement that never comes. That must not keep all prekeys.
        let direct: [UnreadMessage] = unread.filter { $0.message == nil && !$0.incoming.place.to.isGroup }
        forgetOld(now: now, waiting: Set(direct.map(\.incoming.place.from) + groupItems.values.joined().map(\.sender)))
        beginChecks()
        // A later try than this was planned by a clock that has been set back since.
        let latest = now + UnreadMessage.pause
        for index in unread.indices where unread[index].message != nil && unread[index].nextTryAt ?? .highest > latest {
            unread[index].nextTryAt = now + UnreadMessage.firstTryDelay
            changes.insert(.unread(unread[index].id))
        }
        pump(now: now, random: &random)
        return finish()
    }

    /// Everything that was sent before has arrived: forgets the keys of removed devices, old prekeys and old copies.
    private mutating func forgetOld(now: WallTime, waiting: Set<UserName> = []) {
        link.drainedAt = now
        keys.drained(now: now, waiting: waiting)
        copies.dropOld(now: now, sparing: drafts)
    }

    /// Does what is due. Call it about once a second.
    public mutating func wake(now: WallTime, random: inout some Randomness) -> [Action] {
        guard link.isOnline else { return [] }
        if !link.isSettled { link.isSettled = link.hasDrained && (link.fetching.isEmpty || openingCount == 0) }
        for (user, at) in link.refetchAt.sorted(by: { $0.key < $1.key }) where now >= at {
            link.refetchAt[user] = nil
            fetchKeys(of: user)
        }
        continueChecks()
        if let drainedAt = link.drainedAt {
            if now.since(drainedAt) >= EncryptedSession.day { forgetOld(now: now) }
            if isReady { repair(now: now, random: &random) }
            if isReady { sendToLeftOut(now: now) }
        }
        renewPrekey(now: now, random: &random)
        continueLinking(now: now)
        pump(now: now, random: &random)
        return finish()
    }
}
