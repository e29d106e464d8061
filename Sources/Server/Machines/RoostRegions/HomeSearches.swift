import RoostCore
import RoostRegisters
import RoostServerCore

/// Finds the regions in which users, groups and claims are at home. There is no directory: all regions are asked at
/// once, and the first "here" ends the search. So a dead region delays nobody who lives in another.
public struct HomeSearches<Waiter: Hashable & Sendable>: Sendable {
    /// Something for the gateway to do.
    public enum Action: Equatable, Sendable {
        /// Ask the owners in a region, and pass the result to `answered`.
        case ask(Address, in: ClusterID, attempt: UInt64)
        /// The search is over.
        case found(Address, home: ClusterID, [Waiter])
        /// No region has the address. If it has ever moved, only its last home may create it again.
        case vacant(Address, lastHome: ClusterID?, [Waiter])
    }

    private static var attemptTimeout: TimeSpan { .seconds(3) }
    private static var pauseMax: TimeSpan { .seconds(30) }
    /// The longest pause while operations are being refused.
    private static var urgentPause: TimeSpan { .milliseconds(400) }
    private static var stuckPause: TimeSpan { .seconds(2) }
    /// No operation waits longer after its last refusal, unless it is patient.
    private static var lifetime: TimeSpan { .seconds(15) }
    private static var attemptsAtOnce: Int { 256 }

    private let searchesMax: Int
    private var searches = DenseTable<Address, HomeSearch<Waiter>>()
    private var regions: [ClusterID] = []
    private var lastAttempt: UInt64 = 0

    /// Makes a value without searches. Beyond the limit, a new search replaces another.
    public init(searchesMax: Int) { self.searchesMax = searchesMax }

    /// The number of open searches.
    public var count: Int { searches.count }

    /// Whether an address is being searched.
    public func contains(_ whole: Address) -> Bool { searches.index(forKey: whole) != nil }

    /// Whether an address can only be in a region that does not answer.
    public func isStuck(_ whole: Address) -> Bool { searches[whole]?.isStuck ?? false }

    /// Whether answers to an attempt still count.
    public func isCurrent(_ attempt: UInt64, of whole: Address) -> Bool { searches[whole]?.attempt == attempt }

    /// Sets the regions for the next attempts.
    public mutating func adopt(_ regions: [ClusterID]) {
        guard regions != self.regions else { return }
        self.regions = regions
        for index in searches.values.indices { searches.values[index].attempt = nil }
        endPauses()
    }

    /// Lets all searches try again soon, because a region is back.
    public mutating func endPauses() {
        for index in searches.values.indices {
            searches.values[index].pause = .milliseconds(50)
            // It may be the silent one, whose former silence must fail no new operation.
            searches.values[index].isStuck = false
            if searches.values[index].answers.values.contains(.silent) { searches.values[index].attempt = nil }
            if searches.values[index].attempt == nil { searches.values[index].dueAt = .zero }
        }
    }

    /// Begins a search, or joins the open one. For a patient waiter it outlasts any cut.
    public mutating func find(
        _ whole: Address, for waiter: Waiter, isPatient: Bool, now: Instant, into actions: inout [Action]
    ) {
        let known: Int? = searches.index(forKey: whole)
        if known == nil, count >= searchesMax {
            searches.removeValue(forKey: searches.keys[Int(lastAttempt % UInt64(count))])
        }
        let index: Int = known ?? searches.append(HomeSearch(), forKey: whole)
        searches.values[index].add(waiter, isPatient: isPatient)
        let end: Instant = isPatient ? .distantFuture : now + Self.lifetime
        searches.values[index].expiresAt = max(searches.values[index].expiresAt, end)
        if known == nil {
            beginAttempt(at: index, now: now, into: &actions)
        } else if searches.values[index].attempt == nil {
            let pause: TimeSpan = searches.values[index].isStuck ? Self.stuckPause : Self.urgentPause
            searches.values[index].dueAt = min(searches.values[index].dueAt, now + pause)
        }
    }

    /// Takes a region's answer.
    public mutating func answered(
        _ answer: RegionAnswer, about whole: Address, by region: ClusterID, attempt: UInt64, now: Instant,
        into actions: inout [Action]
    ) {
        guard let index = searches.index(forKey: whole), searches.values[index].attempt == attempt else { return }
        if answer == .home {
            return actions.append(.found(whole, home: region, searches.removeValue(forKey: whole)?.waiters ?? []))
        }
        searches.values[index].answers[region] = answer
        guard searches.values[index].answers.count == regions.count else { return }
        guard searches.values[index].isNowhere else { return pause(at: index, now: now) }
        searches.values[index].isStuck = false
        let lastHome: ClusterID? = searches.values[index].latestMark?.region
        actions.append(.vacant(whole, lastHome: lastHome, searches.values[index].takeEarlyWaiters()))
        guard searches.values[index].waiters.isEmpty else { return beginAttempt(at: index, now: now, into: &actions) }
        searches.removeValue(forKey: whole)
    }

    /// Ends overdue attempts and pauses. Call it about ten times a second while a search is open.
    public mutating func tick(now: Instant, into actions: inout [Action]) {
        var left: Int = Self.attemptsAtOnce
        for index in searches.values.indices.reversed() where now >= searches.values[index].dueAt && left > 0 {
            if now >= searches.values[index].expiresAt {
                searches.removeValue(forKey: searches.keys[index])
            } else if searches.values[index].attempt == nil {
                left -= 1
                beginAttempt(at: index, now: now, into: &actions)
            } else {
                pause(at: index, now: now)
            }
        }
    }

    private mutating func beginAttempt(at index: Int, now: Instant, into actions: inout [Action]) {
        lastAttempt += 1
        var search: HomeSearch<Waiter> = searches.values[index]
        (search.attempt, search.regions, search.answers) = (lastAttempt, regions, [:])
        (search.earlyCount, search.dueAt) = (search.waiters.count, now + Self.attemptTimeout)
        searches.values[index] = search
        for region in regions { actions.append(.ask(searches.keys[index], in: region, attempt: lastAttempt)) }
    }

    private mutating func pause(at index: Int, now: Instant) {
        var search: HomeSearch<Waiter> = searches.values[index]
        (search.isStuck, search.earlierMark) = (search.needsSilentRegion, search.latestMark)
        if search.isStuck { search.pause = max(search.pause, Self.stuckPause) }
        search.attempt = nil
        search.dueAt = now + search.pause
        search.pause = min(search.pause * 2, Self.pauseMax)
        searches.values[index] = search
    }
}
