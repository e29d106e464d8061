import OrderedCollections
import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRing
import RoostServerCore

/// The replica role of one shard: the mailboxes and registers of its slots, and the sessions subscribed to them.
///
/// Data is only confirmed after the log has it on disk. Everything else about a mailbox may be out of date: a lost
/// watermark causes a second delivery, a lost subscription a second `subscribe`.
struct ReplicaMachine: Sendable {
    /// A mailbox and its user's sessions.
    struct Entry: Sendable {
        let slot: Slot
        var mailbox = Mailbox()
        var subscriptions: [Subscription] = []
        /// The state of the account, as far as this replica knows.
        var accountState = Account.State.active
        /// Whether the person shares read receipts, as far as this replica knows.
        var sharesReads = true
        /// The audience that may see the user's presence; `nil`, which means nobody, until this replica knows the
        /// account.
        var presence: Audience?
        /// Whether everybody may. Then a message's sender learns at once when a device has stored it.
        var isOpen: Bool { presence == .everyone && mailbox.consent.isOpen }

        var lastSeen = LastSeen()
        /// Whether the mailbox is queued for a deletion check with the other owners.
        var isUnchecked = false
        /// Whether the next durable message causes a `WaitingEvent`.
        var announcesArrival = false
        /// Whether the user has losses that their senders must not learn of yet.
        var hasWithheld = false
        /// Whether this entry holds such losses of a user.
        var isOfWithheld = false
        /// Whether it has a user's account that is not deleted.
        var isAccount = false
        /// Whether the log has got a record of it since it was last loaded or packed.
        var hasRecords = false
    }

    /// A register and the location of its state in the log.
    struct Register: Sendable {
        var state = RegisterState()
        /// The part that is on disk. Readers get this state, because a crash can undo the rest.
        var durable = RegisterState()
        /// The segment of the durable state. That record stays live until a newer one is on disk, because the log may
        /// refuse it.
        var segment: UInt32?
        /// The size of that record in the log's count.
        var bytes: UInt32 = 0
    }

    var entries = DenseTable<Address, Entry>()
    var registers: [Address: Register] = [:]
    /// The users with an entry, by slot and name: the order in which a slot is copied.
    private var usersBySlot: [[Address]] = []
    var cache = AccountCache()
    var bundles = BundleIndex()
    var loads = LoadQueue()
    var references = References()
    var copiedBodies = CopiedBodies()
    /// How many accounts and entries the steps so far have visited.
    var work = 0
    /// The ring in use. Operations from an older version of a slot are not answered.
    var ring: RingTable?
    var missing = MissingData()
    /// Unreadable parts whose data was copied from other owners, now or, according to the log, before a restart.
    var repairs: [Slot: RepairedParts] = [:]
    /// The damage reported to this replica before its first ring.
    var damageReportedAtStart: Set<DamagedBytes> = []
    /// Slots whose damage was fully repaired before the last restart.
    var restoredBeforeRing: [Slot] = []
    /// What to do when an append completes, by token.
    var appends: [UInt64: AppendPurpose] = [:]
    var reads: [UInt64: Read] = [:]
    /// The number of unanswered appends of copied data, by slot.
    var copying: [Slot: Int] = [:]
    var restoreCalls: [Slot: [RestoreCall]] = [:]
    /// The mailbox that each gateway session is subscribed to.
    var sessionUsers = DenseTable<SessionName, Address>()
    /// Sessions of nodes that have restarted.
    var endedSessions = PortionQueue<SessionName>(portion: 512)
    /// Moves that the log refused, to be retried after a successful append.
    var stalledRelocations: [Relocation] = []
    /// Marks that the log refused. Their current values are logged after the next successful append.
    var stalledMarks: OrderedSet<Mark> = []
    /// Receipts that some device has confirmed, where the log does not have the confirmation yet.
    var unloggedReceipts = DenseTable<Mark, Void>()
    /// All groups with an entry.
    var groups: Set<Address> = []
    /// The latest member lists accepted here, on disk or not.
    var lists: [Address: Group] = [:]
    /// For log records shared by several mailboxes: how many still need them, and their size.
    var shared: [LogLocation: Share] = [:]
    /// Groups with messages or member changes that are not sequenced yet.
    var unsequencedGroups: OrderedSet<Address> = []
    var recentBodies = RecentBodies()
    var nextToken: UInt64 = 1
    var isDiskFull = false
    /// How much a mailbox may hold.
    var limits = MailboxLimits()
    /// Users with messages that all known devices have stored and whose deletion is not confirmed by the other owners
    /// yet.
    var uncheckedUsers: OrderedDictionary<Slot, [Address]> = [:]
    /// Results of merges, for the part that drives them.
    var finishedMerges: [MergeResult] = []

    /// How the log answered the records of a merge.
    enum MergeResult: Equatable, Sendable {
        /// All copied data is on disk, and the merge is complete.
        case merged(Slot, version: SlotVersion)
        /// The log refused some of the data.
        case refused(Slot)
        /// All data copied so far is on disk.
        case copied(Slot)
    }
    /// Which sessions and nodes are told about whose presence.
    var presence = PresenceRegistry()
    var timers = Timers()
    var waiting = WaitingWatch()
    var announcements = AnnouncementQueue()
    var freed = FreedSpace()
    /// Mailboxes with expiring messages.
    var expiryQueue = ExpiryQueue()
    /// Expired messages whose senders must be told.
    var expired: [ExpiredMessages] = []
    var lossReports: [LossReport] = []
    var gaps = Gaps()
    var homes = Homes()
    /// People with a new identity on this disk, of which the gateways must be told.
    var newIdentities: [Address] = []
    /// Receipts of people who do not show their presence to everybody.
    var notices: [Notice] = []
    var recentlyOpened = RecentlyOpened()
    /// The version at which each slot was last merged, according to the log. A restart need not copy it again.
    var mergedVersions: [Slot: SlotVersion] = [:]

    /// Identifies a gateway's session among all nodes.
    struct SessionName: Hashable, Comparable, Sendable {
        let node: NodeID
        let session: GatewayToken

        static func < (left: SessionName, right: SessionName) -> Bool {
            (left.node, left.session) < (right.node, right.session)
        }
    }

    /// What to do after an append.
    enum AppendPurpose: Sendable {
        /// New messages of a batch, by index, preceded by marks. Then inform the sessions, and answer the gateway
        /// unless part of the batch was refused.
        case messages(
            slot: Slot, version: SlotVersion, ReplicaRequest.Replicate, floor: [ReplicaRecord], appended: [Int],
            answer: NodeID?)
        /// Marks. Nothing to do.
        case marks([ReplicaRecord])
        /// A register's state. Then send the answer.
        case register(key: Address, RegisterState, slot: Slot, version: SlotVersion, gateway: NodeID, GatewayReply)
        /// Data from another replica's copy of the slot.
        case copied(slot: Slot, [CopiedRecord])
        /// The record that a slot copy is complete, and marks that are logged with it.
        case merged(slot: Slot, version: SlotVersion, [ReplicaRecord])
        /// Live records from a segment that is being emptied.
        case moved(Relocation)
        /// An empty append that waits for earlier ones. Then report a group mailbox's messages to its sequencer.
        case collect(ReplicaRequest.Collect, slot: Slot, version: SlotVersion, gateway: NodeID)
        /// How far a group's mailbox is sequenced. Then confirm.
        case finish([ReplicaRecord], slot: Slot, version: SlotVersion, gateway: NodeID, token: GatewayToken)
        /// Marks of an erased conversation. Then confirm.
        case erased(
            [ReplicaRecord], [StreamPlace], slot: Slot, version: SlotVersion, gateway: NodeID, token: GatewayToken)
        /// Expiry notices. Then free the space of the messages and tell their senders.
        case expired([ReplicaRecord], wallTime: WallTime)
        /// Group messages for mailboxes of this shard, preceded by the floors of new streams. Then confirm the slots.
        case fanOut(
            FanOut, floors: [ReplicaRecord], [ReplicaRecord.FanOutHead], slots: [Slot], gateway: NodeID)
        /// Bundles. Then forget their accounts.
        case evicted(Eviction)
    }

    /// The live records of a part of a segment that is being emptied.
    struct Relocation: Sendable {
        let records: [ReplicaRecord]
        let copies: [LogRecord]
        /// That of bundles if the records replace damaged ones: then no cleaner waits for them.
        let segment: UInt32
        /// The accounts whose bundles these records replace.
        var unpacked: [Whole] = []
    }

    /// What to do after a read.
    enum ReadPurpose: Sendable {
        /// Push the bodies to a session.
        case push(user: Address, device: DeviceID, sessionNumber: SessionNumber, [PushItem])
        /// Continue a report of what waits.
        case headers(user: Address, [PushItem], checked: [PushItem])
        /// Tell the authors of expiring group messages. There is one for each body.
        case origins([ExpiringInGroup])
        /// Answer a fetch.
        case fetch(
            gateway: NodeID, token: GatewayToken, user: Address, device: DeviceID?, GatewayReply.Fetched,
            [PendingMessage])
        /// Bring an idle account back.
        case load(Whole, LogLocation)
        /// Log the bundles with these bodies inside.
        case eviction(Eviction)
        /// Send a page with these bundles.
        case page(CopyPage, [BundleIndex.Row], NodeID, GatewayToken)
        /// Release what a dropped bundle refers to.
        case dropped(BundleIndex.Row, attempts: Int)
    }

    /// A message whose body is being read for a session.
    struct PushItem: Sendable {
        let key: StreamKey
        let sender: Address
        let message: PendingMessage
    }

    /// The index of the user's entry, which is created if necessary. Callers keep the index, because each look-up
    /// hashes the name.
    @discardableResult
    mutating func enter(_ user: Address, of slot: Slot) -> Int {
        if let index = entries.index(forKey: user) { return index }
        let whole = user.whole
        var resident = cache.residents[whole] ?? AccountCache.Resident(slot: slot, usedAt: cache.time)
        // Its next bundle would supersede the one that was never loaded.
        precondition(!resident.addresses.isEmpty || !isIdle(Whole(of: whole, in: slot)), "\(user) is not loaded")
        resident.addresses.insert(user, at: resident.addresses.firstIndex { $0 > user } ?? resident.addresses.count)
        cache.residents[whole] = resident
        var entry = Entry(slot: resident.slot, isOfWithheld: user.withholdingUser != nil)
        if user.isGroup {
            groups.insert(user)
            entry.presence = .everyone
        }
        let row = Int(resident.slot.index)
        while usersBySlot.count <= row { usersBySlot.append([]) }
        let place = usersBySlot[row].firstIndex { $0 > user } ?? usersBySlot[row].count
        usersBySlot[row].insert(user, at: place)
        return entries.append(entry, forKey: user)
    }

    /// Removes an account and its parts from memory. Their log records become dead.
    mutating func forget(_ whole: Address) {
        guard let resident = cache.residents.removeValue(forKey: whole) else { return }
        groups.remove(whole)
        lists[whole] = nil
        homes.marks[whole] = nil
        work += resident.addresses.count
        let row = Int(resident.slot.index)
        for user in resident.addresses {
            if let place = usersBySlot[row].firstIndex(of: user) { usersBySlot[row].remove(at: place) }
            if let entry = entries.removeValue(forKey: user) { release(entry, at: user) }
        }
    }

    /// Drops the register and the sessions of an entry that ends. Its log records become dead.
    mutating func release(_ entry: Entry, at address: Address) {
        if let register = registers.removeValue(forKey: address) {
            freed.add(segment: register.segment, bytes: register.bytes)
        }
        entry.mailbox.release(into: &freed)
        freed.add(segment: entry.lastSeen.segment, bytes: PendingMessage.headBytesEstimate)
        for subscription in entry.subscriptions {
            sessionUsers.removeValue(forKey: SessionName(node: subscription.gateway, session: subscription.session))
        }
    }

    /// A stream of a user's mailbox. Reading it through `entries[user]` would copy the whole entry.
    func stream(_ key: StreamKey, of user: Address) -> InboundStream? {
        entries.index(forKey: user).flatMap { entries.values[$0].mailbox.streams[key] }
    }

    /// The users of a slot with an entry, by name.
    func users(of slot: Slot) -> [Address] {
        let row = Int(slot.index)
        return row < usersBySlot.count ? usersBySlot[row] : []
    }

    /// The users, groups and claims of a slot that are in memory, by name.
    func residents(of slot: Slot) -> [Address] { Set(users(of: slot).map(\.whole)).sorted() }

    /// Whether this is still the slot's current version.
    func isCurrent(_ version: SlotVersion, of slot: Slot) -> Bool {
        ring?.version(of: slot) == version
    }

    mutating func newToken() -> UInt64 {
        defer { nextToken += 1 }
        return nextToken
    }

    /// Carries out a request that has passed the version check.
    mutating func handle(_ request: ReplicaRequest, from gateway: NodeID, into actions: inout [ShardAction]) {
        let slot = request.slot
        guard request.kind.needsNoPast || answersFromPast(request, by: gateway, into: &actions) else { return }
        switch request.kind {
        case .replicate(let batch):
            store(batch, slot: slot, version: request.version, from: gateway, into: &actions)
        case .ask(let question):
            answer(question, to: gateway, into: &actions)
        case .subscribe(let subscribe):
            self.subscribe(subscribe, slot: slot, from: gateway, into: &actions)
        case .unsubscribe(let user, _, let session):
            unsubscribe(user: user, session: session, gateway: gateway)
        case .forget(let session):
            forget(session: session, gateway: gateway)
        case .acknowledge(let acknowledge):
            self.acknowledge(acknowledge, slot: slot, into: &actions)
        case .receipt(let receipt, _):
            apply(receipt, slot: slot, into: &actions)
        case .receiptsKnown(let known):
            apply(known)
        case .askReaders(let token, let group):
            sendReaders(of: group, token: token, to: gateway, into: &actions)
        case .askUnread(let token, let user):
            sendUnread(of: user, token: token, to: gateway, into: &actions)
        case .askRequests(let token, let user):
            sendRequests(of: user, token: token, to: gateway, into: &actions)
        case .fetch(let fetch):
            self.fetch(fetch, from: gateway, into: &actions)
        case .readRegister(let token, let key):
            let state = registers[key]?.durable ?? RegisterState()
            actions.append(
                .send(
                    gateway,
                    .reply(
                        .init(
                            token: token,
                            kind: .registerRead(
                                promised: state.promised, accepted: state.accepted, value: state.value)))))
        case .prepareRegister(let token, let key, let ballot):
            prepare(key, ballot: ballot, slot: slot, token: token, gateway: gateway, into: &actions)
        case .acceptRegister(let token, let key, let ballot, let value):
            accept(key, ballot: ballot, value: value, slot: slot, token: token, gateway: gateway, into: &actions)
        case .pull(let token, let cursor) where cursor?.isOfListing != true && !bundles.rows(of: slot).isEmpty:
            // The sender has not learned of the cluster's version yet.
            reply(.stale(epoch: ring?.epoch ?? 0), token: token, to: gateway, into: &actions)
        case .pullChanges(let pull):
            sendChanges(pull, request, to: gateway, into: &actions)
        case .pull(let token, let cursor):
            reply(.page(page(of: slot, after: cursor)), token: token, to: gateway, into: &actions)
        case .listAccounts(let token, let after):
            let page = listing(of: slot, after: after)
            reply(.accounts(page), token: token, to: gateway, into: &actions)
        case .restore(let token, let data):
            restore(data, request, token: token, from: gateway, into: &actions)
        case .exportAccount(let token, let user, let move, let cursor):
            reply(export(user, move: move, after: cursor), token: token, to: gateway, into: &actions)
        case .compare:
            // Handled by the shard, which copies the differences.
            break
        case .confirm(let token):
            reply(.confirmed, token: token, to: gateway, into: &actions)
        case .collect(let collect):
            self.collect(collect, request, from: gateway, into: &actions)
        case .finish(let finish):
            self.finish(finish, request, from: gateway, into: &actions)
        case .accountCheck(let accountCheck):
            self.answerAccountCheck(accountCheck, for: gateway, into: &actions)
        case .erase(let erase):
            self.erase(erase, request, from: gateway, into: &actions)
        case .closeGap(let request):
            close(request, slot: slot, for: gateway, into: &actions)
        }
        flushFreed(into: &actions)
    }

    func reply(
        _ kind: GatewayReply.Kind, token: GatewayToken, to peer: NodeID, into actions: inout [ShardAction]
    ) {
        actions.append(.send(peer, .reply(GatewayReply(token: token, kind: kind))))
    }

    mutating func flushFreed(into actions: inout [ShardAction]) {
        if !freed.shares.isEmpty { takeShares() }
        guard !freed.segments.isEmpty else { return }
        for (segment, bytes) in freed.segments where segment != LogLocation.bundleSegment {
            actions.append(.freed(segment: segment, bytes: bytes))
        }
        freed.clear()
    }
}

/// What an account's state means for its mailbox. Defined on the state, because a computed property of the entry would
/// copy the entry for every message.
extension Account.State {
    /// Whether nothing is stored for the account any more.
    var isGone: Bool { self == .closing || self == .deleted }

    /// Whether late data from elsewhere must be ignored.
    var isDeleted: Bool { self == .deleted }

    /// The notice for sessions that the state ends; `nil` if they continue.
    var farewell: GatewayReply.Kind? {
        switch self {
        case .active: nil
        case .disabled: .accountDisabled
        case .closing, .deleted: .deviceRemoved
        }
    }
}
