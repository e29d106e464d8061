import RoostCore
import RoostRegisters

/// What a majority of an address's owners in one region says about it.
public enum RegionAnswer: Equatable, Sendable {
    /// The region serves it.
    case home
    /// The region has nothing of it.
    case unknown
    /// The user has left, or has not arrived yet.
    case away(HomeMark)
    /// The owners cannot be reached.
    case silent
}

/// The search for one address, in attempts that each ask all regions.
struct HomeSearch<Waiter: Hashable & Sendable>: Sendable {
    /// The oldest gives way. If its operation is still open, it is refused again, and comes back.
    private static var waitersMax: Int { 256 }

    /// The current attempt; `nil` during a pause.
    var attempt: UInt64?
    var regions: [ClusterID] = []
    var answers: [ClusterID: RegionAnswer] = [:]
    /// The end of the attempt or of the pause.
    var dueAt: Instant = .zero
    var pause: TimeSpan = .milliseconds(50)
    var expiresAt: Instant = .zero
    /// Whether the last attempt has failed for a silent region.
    var isStuck: Bool = false
    /// The latest mark of the attempt before.
    var earlierMark: HomeMark?
    private(set) var waiters: [Waiter] = []
    private var patient: Set<Waiter> = []
    /// How many of the waiters came before the attempt. The others may know of an account that it has missed.
    var earlyCount: Int = 0

    mutating func add(_ waiter: Waiter, isPatient: Bool) {
        guard !waiters.contains(waiter) else { return }
        if isPatient { patient.insert(waiter) }
        waiters.append(waiter)
        guard waiters.count > Self.waitersMax else { return }
        let oldest: Int = waiters.firstIndex { !patient.contains($0) } ?? 0
        patient.remove(waiters.remove(at: oldest))
        if oldest < earlyCount { earlyCount -= 1 }
    }

    mutating func takeEarlyWaiters() -> [Waiter] {
        defer { waiters.removeFirst(exchange(&earlyCount, with: 0)) }
        return Array(waiters.prefix(earlyCount))
    }

    private var hasSilentRegion: Bool { regions.contains { answers[$0] ?? .silent == .silent } }

    var latestMark: HomeMark? {
        var latest: HomeMark?
        for case .away(let mark) in regions.compactMap({ answers[$0] }) where latest?.precedes(mark) ?? true {
            latest = mark
        }
        return latest
    }

    /// Whether only a silent region can end the search. Otherwise a move between the others is about to.
    var needsSilentRegion: Bool {
        guard let mark = latestMark, mark.isUnderWay else { return hasSilentRegion }
        return answers[mark.region] ?? .silent == .silent
    }

    /// Whether no region has the address. A user on the way is not missed: the old home keeps its mark for good.
    var isNowhere: Bool {
        guard !hasSilentRegion, let mark = latestMark else { return !hasSilentRegion }
        guard regions.contains(mark.region) else { return mark.stage != .leaving }
        // The name was released after a move, unless the new home has answered before the user arrived.
        return mark.stage == .gone && mark == earlierMark && answers[mark.region] == .unknown
    }
}
