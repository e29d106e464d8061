import OrderedCollections
import RoostCore
import RoostMessages
import RoostRegions
import RoostRegisters
import RoostRing

/// A gateway takes every address for one of its own region, until an owner says `elsewhere`. Then it searches.
extension GatewayMachine {
    typealias Searches = HomeSearches<HomeWaiter>

    /// Who needs a home.
    enum HomeWaiter: Hashable, Sendable {
        /// An operation, a session, the receipts, a sequencer's round or the presence hub.
        case refused(GatewayToken, by: ClusterID)
        case typing(from: Address, group: Address?, isRecording: Bool, since: Instant)
        /// The shell, which gets the answer with this token.
        case shell(UInt64)
    }

    /// The end of a search, for another part of the shard.
    struct FoundHome: Sendable {
        let token: GatewayToken
        let whole: Address
        let exists: Bool
    }

    /// One region's part of a search.
    struct HomeQuestion: Equatable, Sendable {
        let whole: Address
        let region: ClusterID
        let attempt: UInt64
    }

    /// What a gateway knows and asks about homes.
    struct Homes: Sendable {
        /// About 10 MB when it is full.
        var cache = HomeCache(capacity: 90_000)
        var searches = Searches(searchesMax: 8192)
        var found: [FoundHome] = []
        /// Calls about an address that exists nowhere. Local owners answer them as they do without regions.
        var pinnedCalls: Set<CallID> = []
        /// The calls and reads that wait for a search.
        var waiting: [GatewayToken: Address] = [:]
        /// When the shell's open questions end.
        var shellDeadlines: [UInt64: Instant] = [:]
        var moveAnswers: [(user: Address, answer: RegisterAnswer)] = []
        /// Whether there is something to tick for. It spares the message path the three questions.
        var isBusy: Bool = false
    }

    /// The slot of an address, as far as this gateway knows its home.
    @inline(__always)
    func slot(of address: Address, in ring: RingTable) -> Slot {
        guard ring.hasRegions, let home = homes.cache[address.whole], !address.isRegional else {
            return ring.slot(of: address)
        }
        return ring.slot(of: address, in: home) ?? ring.slot(of: address)
    }

    /// Whether a slot is in another region, and no majority of its owners can be reached.
    func isCutOff(_ slot: Slot, in ring: RingTable) -> Bool {
        guard Int(slot.index) >= ring.slotCount.value, case let owners = ring.owners(of: slot) else { return false }
        var places: UInt8 = 0
        for place in owners.indices where unreachable.contains(owners[place]) { places |= 1 << UInt8(place) }
        return !owners.canReachQuorum(without: places)
    }

    /// The backup that the home of an address comes from.
    func restoration(of address: Address) -> Restoration? {
        guard let ring, ring.hasRegions, case let slot = slot(of: address, in: ring) else { return ring?.restoration }
        return ring.regionSlots.first { $0.contains(slot) }?.restoration
    }

    /// The slot of a group's member; `nil` while the member's region is cut off.
    func reachableSlot(of member: Address, in ring: RingTable) -> Slot? {
        let slot: Slot = slot(of: member, in: ring)
        return homes.searches.isStuck(member) || isCutOff(slot, in: ring) ? nil : slot
    }

    mutating func takeFoundHomes() -> [FoundHome] { exchange(&homes.found, with: []) }

    mutating func takeMoveAnswers() -> [(user: Address, answer: RegisterAnswer)] {
        exchange(&homes.moveAnswers, with: [])
    }

    /// Follows the regions of a new ring. Their nodes are out of reach until the shell says otherwise.
    mutating func adoptRegions(of ring: RingTable, after old: RingTable?) {
        guard ring.hasRegions else { return }
        let (before, now): (Set<NodeID>, Set<NodeID>) = (Set(old?.foreignNodes ?? []), Set(ring.foreignNodes))
        unreachable.formUnion(now.symmetricDifference(before).union([RingTable.nobody]))
        homes.searches.adopt(ring.activeRegions)
    }

    @inline(never)
    mutating func search(
        _ whole: Address, for waiter: HomeWaiter, isPatient: Bool = false, now: Instant,
        into actions: inout [ShardAction]
    ) {
        homes.isBusy = true
        if case .refused(let token, _) = waiter, !isPatient { homes.waiting[token] = whole }
        stepSearches(now: now, into: &actions) {
            $0.find(whole, for: waiter, isPatient: isPatient, now: now, into: &$1)
        }
    }

    /// Answers the shell's question for a home.
    mutating func locate(_ whole: Address, token: UInt64, now: Instant, into actions: inout [ShardAction]) {
        guard ring?.hasRegions == true else { return actions.append(.registerAnswer(token: token, .unavailable)) }
        homes.shellDeadlines[token] = now + GatewayMachine.operationDeadline
        search(whole, for: .shell(token), now: now, into: &actions)
    }

    mutating func tickHomes(now: Instant, into actions: inout [ShardAction]) {
        stepSearches(now: now, into: &actions) { $0.tick(now: now, into: &$1) }
        failStuckOperations(now: now, into: &actions)
        homes.pinnedCalls = homes.pinnedCalls.filter { calls.caller(of: $0) != nil }
        for token in homes.shellDeadlines.filter({ now >= $0.value }).keys.sorted() {
            homes.shellDeadlines[token] = nil
            actions.append(.registerAnswer(token: token, .unavailable))
        }
        homes.isBusy = homes.searches.count > 0 || !homes.pinnedCalls.isEmpty || !homes.shellDeadlines.isEmpty
    }

    /// Handles the read of an address's register in one region, or of the mark behind a refusal.
    mutating func searchRead(
        _ answer: RegisterAnswer, for question: HomeQuestion, isOfMark: Bool, now: Instant,
        into actions: inout [ShardAction]
    ) {
        var result: RegionAnswer = .silent
        if case .value(let value) = answer {
            result = value.isEmpty ? .unknown : .home
            if isOfMark {
                // Without a fence, the first read succeeds when it is repeated.
                guard let mark = HomeMark(stored: value), mark.stage != .here else { return }
                result = .away(mark)
            }
        }
        stepSearches(now: now, into: &actions) { searches, output in
            searches.answered(
                result, about: question.whole, by: question.region, attempt: question.attempt, now: now, into: &output)
        }
    }

    /// Whether a read belongs to an attempt that is over.
    func isAbandoned(_ caller: RegisterOperations.Caller) -> Bool {
        guard case .search(let question, _) = caller else { return false }
        return !homes.searches.isCurrent(question.attempt, of: question.whole)
    }

    private mutating func stepSearches(
        now: Instant, into actions: inout [ShardAction], _ event: (inout Searches, inout [Searches.Action]) -> Void
    ) {
        var output: [Searches.Action] = []
        event(&homes.searches, &output)
        for action in output {
            switch action {
            case .ask(let whole, let region, let attempt):
                let question = HomeQuestion(whole: whole, region: region, attempt: attempt)
                read(whole, in: region, for: .search(question, isOfMark: false), now: now, into: &actions)
            case .found(let whole, let home, let waiters):
                found(whole, at: home, for: waiters, now: now, into: &actions)
            case .vacant(let whole, let lastHome, let waiters):
                foundNowhere(whole, lastHome: lastHome, for: waiters, now: now, into: &actions)
            }
        }
    }

    var searchCount: Int { homes.searches.count }

    /// The slots of the open operations.
    var awaitedSlots: [Slot] {
        calls.requests + registers.reads.values.map(\.slot) + registers.rounds.values.map(\.slot)
    }
}
