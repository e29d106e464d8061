import RoostCore
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore

/// Asks the other owners whether they have the same accounts, before messages that all devices have stored are deleted.
struct DeletionCheck: Sendable {
    /// The pause between two passes over the slots. They run only while there is something to check.
    private static let interval = TimeSpan.seconds(1)
    /// A pass pauses this long for each slot. So more load makes the questions longer, not more.
    private static let slotPause: TimeSpan = .milliseconds(2)
    /// A portion ends with this many slots or accounts. Each wakes two nodes and their logs, and holds up messages.
    private static let portionMax: (slots: Int, accounts: Int) = (64, 256)
    /// How long to wait for answers. Then the question is repeated, together with new accounts.
    private static let retryInterval = TimeSpan.seconds(2)
    /// Maximum number of accounts in one question.
    private static let accountsMax = 1024

    /// A question in progress. There is at most one per slot.
    private struct Question: Sendable {
        let slot: Slot
        let owners: Owners
        let accounts: [ReplicaRequest.AccountCheck.Account]
        /// For each account, the owners that have confirmed it, one bit each.
        var agreeing: [UInt8]
        /// Owners that have answered, one bit each.
        var answered: UInt8
        /// Owners that were asked, and this one.
        let asked: UInt8
        let until: Instant

        /// The indices of the accounts that no majority has confirmed yet.
        var unconfirmed: [Int] { accounts.indices.filter { !owners.isQuorum(agreeing[$0]) } }
    }

    /// An account on which the owners disagree, although a majority answers.
    private struct Mismatch: Sendable {
        /// The number of failed checks since the account was last decided again.
        var count = 0
        /// The number of failed checks before the account is decided again. It doubles each time, so that owners that
        /// try at the same time do not keep blocking each other.
        var limit: Int
        /// Whether the account is being decided again.
        var isDeciding = false
    }

    private let node: NodeID
    private var ring: RingTable?
    private var lastToken: GatewayToken
    private var questions: DenseTable<GatewayToken, Question> = DenseTable()
    /// The rest of the current pass.
    private var pass: ArraySlice<Slot> = []
    /// The slots whose last question has failed. The next one goes to all owners.
    private var doubted: Set<Slot> = []
    private var mismatches: [Address: Mismatch] = [:]
    /// When to call `timerFired` next.
    private(set) var nextDeadline = Instant.distantFuture

    /// Makes a check whose tokens belong to the same shard and the same start as `token`.
    init(node: NodeID, token: GatewayToken) {
        self.node = node
        lastToken = token.first(of: .deletionCheck)
    }

    // MARK: Events

    /// Sets the next deadline if there is work.
    mutating func schedule(hasUncheckedUsers: Bool, now: Instant) {
        guard nextDeadline == .distantFuture, hasUncheckedUsers || !questions.isEmpty else { return }
        nextDeadline = now + DeletionCheck.interval
    }

    /// Starts the next portion of checks, if that is due.
    mutating func timerFired(
        _ registers: inout RegisterOperations, _ view: inout GatewayView, replica: inout ReplicaMachine, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard now >= nextDeadline else { return }
        nextDeadline = .distantFuture
        // Before the first ring there is nobody to ask.
        guard let ring else { return }
        for user in registers.takeDecidedAccounts() { mismatches[user]?.isDeciding = false }
        for (token, question) in questions.elements where now >= question.until {
            giveUp(token, &registers, &view, &replica, now: now, into: &actions)
        }
        let asked = Set(questions.values.map(\.slot))
        if pass.isEmpty { pass = replica.slotsToCheck[...] }
        var (left, end): ((slots: Int, accounts: Int), Instant) = (DeletionCheck.portionMax, now)
        let start: Int = actions.count
        while left.slots > 0, left.accounts > 0, let slot = pass.popFirst() {
            (left.slots, end) = (left.slots - 1, end + DeletionCheck.slotPause)
            guard !asked.contains(slot), ring.contains(slot) else { continue }
            left.accounts -= ask(about: slot, ring, &registers, &view, &replica, now: now, into: &actions)
        }
        ListPacker.pack(&actions, from: start, &view)
        if !pass.isEmpty { nextDeadline = end }
        if !replica.hasUncheckedUsers, questions.isEmpty { mismatches = [:] }
    }

    /// The slot that a question is about.
    func slot(of token: GatewayToken) -> Slot? { questions[token]?.slot }

    /// Handles an owner's answer, which lists the accounts that differ there.
    mutating func answered(
        _ token: GatewayToken, by peer: NodeID, _ differing: [GatewayReply.AccountMismatch],
        _ registers: inout RegisterOperations, _ view: inout GatewayView, replica: inout ReplicaMachine, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard var question = questions[token], let place = question.owners.firstIndex(of: peer) else { return }
        question.answered |= 1 << UInt8(place)
        let others = Set(differing.map(\.user))
        for index in question.unconfirmed where !others.contains(question.accounts[index].user) {
            question.agreeing[index] |= 1 << UInt8(place)
            guard question.owners.isQuorum(question.agreeing[index]) else { continue }
            replica.confirmed(question.accounts[index], into: &actions)
            mismatches.removeValue(forKey: question.accounts[index].user)
        }
        questions[token] = question.unconfirmed.isEmpty ? nil : question
        if question.answered & question.asked == question.asked {
            giveUp(token, &registers, &view, &replica, now: now, into: &actions)
        }
        let newer = differing.compactMap { account in account.newer.map { CopyItem.register(account.user, $0) } }
        guard !newer.isEmpty else { return }
        _ = replica.merge(CopyPage(items: newer, next: nil), of: question.slot, into: &actions)
    }

    /// Restarts questions about slots whose owners have changed.
    mutating func adopt(_ ring: RingTable, replica: inout ReplicaMachine) {
        let old = exchange(&self.ring, with: ring)
        for (token, question) in questions.elements
        where old?.version(of: question.slot) != ring.version(of: question.slot) {
            questions.removeValue(forKey: token)
            for account in question.accounts { replica.notConfirmed(account.user) }
        }
    }

    // MARK: Questions

    /// Returns the number of accounts in the question.
    private mutating func ask(
        about slot: Slot, _ ring: RingTable, _ registers: inout RegisterOperations, _ view: inout GatewayView,
        _ replica: inout ReplicaMachine, now: Instant, into actions: inout [ShardAction]
    ) -> Int {
        let owners = ring.owners(of: slot)
        // The lost part of a damaged slot may contain a newer device list.
        guard let place = owners.firstIndex(of: node), !replica.isQuarantined(slot) else { return 0 }
        let (accounts, unsure) = replica.takeUncheckedUsers(of: slot, atMost: DeletionCheck.accountsMax) { user in
            mismatches[user]?.isDeciding != true
        }
        for user in unsure { noteMismatch(user, place: place, &registers, &view, now: now, into: &actions) }
        guard !accounts.isEmpty else { return 0 }
        let own: UInt8 = 1 << UInt8(place)
        guard !owners.isQuorum(own) else {
            for account in accounts { replica.confirmed(account, into: &actions) }
            return accounts.count
        }
        lastToken = lastToken.next
        let token = lastToken
        let kind = ReplicaRequest.Kind.accountCheck(.init(token: token, accounts: accounts))
        let request = ReplicaRequest(slot: slot, version: ring.version(of: slot), kind: kind)
        let asksAll: Bool = doubted.remove(slot) != nil
        var asked: UInt8 = own
        for step in 1..<owners.count {
            let other: Int = (place + step) % owners.count
            guard asksAll || !owners.isQuorum(asked) && view.mayReach(owners[other]) else { continue }
            asked |= 1 << UInt8(other)
            actions.append(.send(owners[other], .request(request)))
        }
        questions[token] = Question(
            slot: slot, owners: owners, accounts: accounts, agreeing: accounts.map { _ in own }, answered: own,
            asked: asked, until: now + DeletionCheck.retryInterval)
        return accounts.count
    }

    /// Ends a question and queues its unconfirmed accounts again. If a majority has answered but disagrees, the account
    /// may have to be decided again: its last change may have been abandoned halfway.
    private mutating func giveUp(
        _ token: GatewayToken, _ registers: inout RegisterOperations, _ view: inout GatewayView,
        _ replica: inout ReplicaMachine, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let question = questions.removeValue(forKey: token) else { return }
        doubted.insert(question.slot)
        let place = question.owners.firstIndex(of: node) ?? 0
        for user in question.unconfirmed.map({ question.accounts[$0].user }) {
            replica.notConfirmed(user)
            guard question.owners.isQuorum(question.answered) else { continue }
            noteMismatch(user, place: place, &registers, &view, now: now, into: &actions)
        }
    }

    private mutating func noteMismatch(
        _ user: Address, place: Int, _ registers: inout RegisterOperations, _ view: inout GatewayView, now: Instant,
        into actions: inout [ShardAction]
    ) {
        // The owners get different limits, so that they do not all start at once.
        var mismatch = mismatches[user] ?? Mismatch(limit: 2 + 2 * place)
        mismatch.count += 1
        if mismatch.count >= mismatch.limit {
            mismatch = Mismatch(limit: mismatch.limit * 2, isDeciding: true)
            registers.operate(.keep, key: user, for: .deletionCheck(user), &view, now: now, into: &actions)
        }
        mismatches[user] = mismatch
    }
}
