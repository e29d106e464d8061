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
    /// The ring in use. Operations from an older version of a slot are not answered.
    var ring: RingTable?
    var isDiskFull = false
    var timers = Timers()
    /// How many accounts and entries the steps so far have visited.
    var work = 0

    var accounts = AccountTable()
    var bundles = BundleIndex()
    var loads = LoadQueue()
    var references = BundleReferences()
    /// Whether the last record of a start follows a bundle that the log takes for intact, but that cannot be decoded.
    var hasInvalidBundle = false

    var log = PendingLog()
    var freed = FreedSpace()
    var shared = SharedRecords()
    var recentBodies = RecentBodies()
    var copies = CopyProgress()
    var missing = MissingData()
    var repairs = RepairedDamage()
    var journal = ChangeJournal()

    var sessions = SessionTable()
    var announcements = AnnouncementQueue()
    var presence = PresenceRegistry()
    var typings = TypingTable()
    var activity = ActivityLog()
    var waiting = WaitingWatch()
    var hiddenReceipts = HiddenReceipts()
    var recentlyOpened = RecentlyOpened()

    var expiryQueue = ExpiryQueue()
    var gaps = GapWatch()
    var losses = LossReporter()
    var deletions = DeletionQueue()
    var homes = ChangedMarks()
    /// Groups with messages or member changes that are not sequenced yet.
    var unsequencedGroups: OrderedSet<Address> = []
    /// People with a new identity on this disk, of which the gateways must be told.
    var newIdentities: [Address] = []

    /// The index of the user's entry, which is created if necessary.
    @discardableResult
    mutating func enter(_ user: Address, of slot: Slot) -> Int {
        if let index = accounts.index(of: user) { return index }
        let whole = Whole(of: user, in: slot)
        // Its next bundle would supersede the one that was never loaded.
        precondition(!bundles.isIdle(whole) || !accounts.addresses(of: whole.address).isEmpty, "\(user) is not loaded")
        return accounts.add(user, of: slot)
    }

    /// Removes an account and its parts from memory. Their log records become dead.
    mutating func forget(_ whole: Address) { work += accounts.remove(whole, sessions: &sessions, freed: &freed) }

    /// Whether this is still the slot's current version.
    func isCurrent(_ version: SlotVersion, of slot: Slot) -> Bool { ring?.version(of: slot) == version }

    /// Carries out a request that has passed the version check.
    mutating func handle(_ request: ReplicaRequest, from gateway: NodeID, into actions: inout [ShardAction]) {
        let slot = request.slot
        guard
            request.kind.needsNoPast || !isQuarantined(slot)
                || missing.answers(request, by: gateway, in: ring, acceptsCopies: acceptsCopies, into: &actions)
        else { return }
        switch request.kind {
        case .replicate(let batch):
            store(batch, slot: slot, version: request.version, from: gateway, into: &actions)
        case .ask(let question):
            actions.reply(.facts(accounts.facts(question, &presence)), token: question.token, to: gateway)
        case .subscribe(let subscribe):
            self.subscribe(subscribe, slot: slot, from: gateway, into: &actions)
        case .unsubscribe(let user, _, let session):
            unsubscribe(SessionName(node: gateway, session: session), from: user)
        case .forget(let session):
            unsubscribe(SessionName(node: gateway, session: session), from: nil)
        case .acknowledge(let acknowledge):
            self.acknowledge(acknowledge, slot: slot, into: &actions)
        case .receipt(let receipt, _):
            apply(receipt, slot: slot, into: &actions)
        case .receiptsKnown(let known):
            apply(known)
        case .askReaders(let token, let group):
            actions.reply(.readers(accounts.readers(of: group)), token: token, to: gateway)
        case .askUnread(let token, let user):
            actions.reply(.unread(accounts.unread(of: user, restoration: ring?.restoration)), token: token, to: gateway)
        case .askRequests(let token, let user):
            let requests = Array((accounts[user]?.mailbox.requests ?? []).prefix(Limits.requestsListedMax))
            actions.reply(.requests(requests), token: token, to: gateway)
        case .fetch(let fetch):
            self.fetch(fetch, from: gateway, into: &actions)
        case .readRegister(let token, let key):
            let state = accounts.register(key)?.durable ?? RegisterState()
            let kind = GatewayReply.Kind.registerRead(
                promised: state.promised, accepted: state.accepted, value: state.value)
            actions.reply(kind, token: token, to: gateway)
        case .prepareRegister(let token, let key, let ballot):
            prepare(key, ballot: ballot, slot: slot, token: token, gateway: gateway, into: &actions)
        case .acceptRegister(let token, let key, let ballot, let value):
            accept(key, ballot: ballot, value: value, slot: slot, token: token, gateway: gateway, into: &actions)
        case .pull(let token, let cursor) where cursor?.isOfListing != true && !bundles.rows(of: slot).isEmpty:
            // The sender has not learned of the cluster's version yet.
            actions.reply(.stale(epoch: ring?.epoch ?? 0), token: token, to: gateway)
        case .pullChanges(let pull):
            sendChanges(pull, request, to: gateway, into: &actions)
        case .pull(let token, let cursor):
            actions.reply(.page(page(of: slot, after: cursor)), token: token, to: gateway)
        case .listAccounts(let token, let after):
            let page = excerpt(of: slot, after: after.map(CopyCursor.init(afterAllOf:))).listing(accounts)
            actions.reply(.accounts(page), token: token, to: gateway)
        case .restore(let token, let data):
            restore(data, request, token: token, from: gateway, into: &actions)
        case .exportAccount(let token, let user, let move, let cursor):
            actions.reply(accounts.export(user, move: move, after: cursor), token: token, to: gateway)
        case .compare:
            // Handled by the shard, which copies the differences.
            break
        case .confirm(let token):
            actions.reply(.confirmed, token: token, to: gateway)
        case .collect(let collect):
            self.collect(collect, request, from: gateway, into: &actions)
        case .finish(let finish):
            self.finish(finish, request, from: gateway, into: &actions)
        case .accountCheck(let check):
            actions.reply(.accountsChecked(accounts.mismatches(in: check)), token: check.token, to: gateway)
        case .erase(let erase):
            self.erase(erase, request, from: gateway, into: &actions)
        case .closeGap(let request):
            close(request, slot: slot, for: gateway, into: &actions)
        }
        flushFreed(into: &actions)
    }

    mutating func flushFreed(into actions: inout [ShardAction]) {
        if !freed.shares.isEmpty {
            for location in freed.takeShares() { shared.release(location, freed: &freed) }
        }
        guard !freed.segments.isEmpty else { return }
        for (segment, bytes) in freed.segments where segment != LogLocation.bundleSegment {
            actions.append(.freed(segment: segment, bytes: bytes))
        }
        freed.clear()
    }
}
