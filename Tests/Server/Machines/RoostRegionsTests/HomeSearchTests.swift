import RoostCore
import RoostRegions
import RoostRegisters
import Testing

struct HomeSearchTests {
    let europe = ClusterID(high: 1, low: 1)
    let asia = ClusterID(high: 2, low: 2)
    let retired = ClusterID(high: 3, low: 3)
    let bob = Address(group: GroupID(7))
    var searches = HomeSearches<Int>(searchesMax: 4)
    var actions: [HomeSearches<Int>.Action] = []

    init() {
        searches.adopt([europe, asia])
        searches.find(bob, for: 1, isPatient: false, now: .zero, into: &actions)
    }

    mutating func answer(_ first: RegionAnswer?, _ second: RegionAnswer, attempt: UInt64 = 1) {
        actions = []
        if let first { searches.answered(first, about: bob, by: europe, attempt: attempt, now: .zero, into: &actions) }
        searches.answered(second, about: bob, by: asia, attempt: attempt, now: .zero, into: &actions)
    }

    @Test mutating func theHomeDoesNotWaitForOtherRegions() {
        #expect(actions == [.ask(bob, in: europe, attempt: 1), .ask(bob, in: asia, attempt: 1)])
        answer(nil, .home)
        #expect(actions == [.found(bob, home: asia, [1])])
        #expect(!searches.contains(bob))
    }

    @Test mutating func aSilentRegionMayHaveTheName() {
        answer(.unknown, .silent)
        #expect(actions.isEmpty)
        #expect(searches.isStuck(bob))
    }

    @Test mutating func theSilenceOfARegionEndsWithItsReturn() {
        answer(.unknown, .silent)
        searches.tick(now: .zero + .seconds(2), into: &actions)
        answer(nil, .silent, attempt: 2)
        searches.endPauses()
        #expect(!searches.isStuck(bob))
        searches.tick(now: .zero + .seconds(2), into: &actions)
        #expect(actions == [.ask(bob, in: europe, attempt: 3), .ask(bob, in: asia, attempt: 3)])
    }

    @Test mutating func aMovedNameIsVacantOnlyIfItsHomeSaysSoAfterTheMove() {
        answer(.away(HomeMark(version: 1, region: asia, stage: .gone)), .unknown)
        #expect(actions.isEmpty)
        #expect(!searches.isStuck(bob))
        searches.tick(now: .zero + .seconds(1), into: &actions)
        answer(.away(HomeMark(version: 1, region: asia, stage: .gone)), .unknown, attempt: 2)
        #expect(actions == [.vacant(bob, lastHome: asia, [1])])
    }

    @Test mutating func aUserOfARetiredRegionDoesNot() {
        answer(.away(HomeMark(version: 1, region: retired, stage: .gone)), .unknown)
        #expect(actions == [.vacant(bob, lastHome: retired, [1])])
    }

    @Test mutating func aLateWaiterIsNotToldNowhereByAnEarlierAttempt() {
        searches.find(bob, for: 2, isPatient: false, now: .zero, into: &actions)
        answer(.unknown, .unknown)
        #expect(actions.first == .vacant(bob, lastHome: nil, [1]))
        answer(.unknown, .home, attempt: 2)
        #expect(actions == [.found(bob, home: asia, [2])])
    }

    @Test mutating func aSearchThatLateWaitersKeepOpenIsNotStuckAfterTheCut() {
        answer(.unknown, .silent)
        searches.tick(now: .zero + .seconds(2), into: &actions)
        searches.find(bob, for: 2, isPatient: false, now: .zero + .seconds(2), into: &actions)
        answer(.unknown, .unknown, attempt: 2)
        #expect(searches.isCurrent(3, of: bob))
        #expect(!searches.isStuck(bob))
    }

    @Test mutating func onlyPatientSearchesOutlastACutAndTheirNumberIsLimited() {
        searches.tick(now: .zero + .seconds(3600), into: &actions)
        #expect(!searches.contains(bob))
        for number: UInt64 in 10..<100 {
            searches.find(Address(group: GroupID(number)), for: 1, isPatient: true, now: .zero, into: &actions)
        }
        searches.tick(now: .zero + .seconds(3600), into: &actions)
        #expect(searches.count == 4)
    }

    @Test func theCacheKeepsTheLatestHomes() {
        var cache = HomeCache(capacity: 10)
        let groups = (1...UInt64(95)).map { Address(group: GroupID($0)) }
        for group in groups { cache.note(asia, of: group) }
        #expect(groups.filter { cache[$0] == asia } == Array(groups.suffix(15)))
    }
}
