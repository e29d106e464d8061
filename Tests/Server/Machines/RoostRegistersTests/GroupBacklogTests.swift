import Foundation
import RoostConsensus
import RoostCore
import RoostRegisters
import Testing

@Suite struct GroupBacklogTests {
    private func debt(_ name: String, since: GroupVersion = 1, _ numbers: ClosedRange<StreamNumber>) throws
        -> GroupBacklog.Debt
    {
        .init(to: try #require(Address(name)), since: since, first: 1, numbers: numbers)
    }

    @Test func `debts join only if they touch and belong to one membership`() throws {
        var backlog = GroupBacklog()
        let apart = try [debt("bob", 11...12), debt("bob", since: 3, 13...14), debt("eve", 2...9)]
        let fits = try backlog.add(apart + [debt("bob", 5...9), debt("bob", 2...4), debt("bob", 6...7)])
        #expect(try fits && backlog.debts == [debt("bob", 2...9)] + apart)
        backlog.settle([apart[0].member.address], upTo: 11)
        #expect(try backlog.debts == [debt("bob", 12...12)] + apart[1...])
        backlog.settle(Set(apart.map(\.member.address)))
        #expect(backlog.encode().isEmpty)
    }

    @Test func `a backlog never outgrows its register`() throws {
        var backlog = GroupBacklog()
        let debts = try (1000..<2100).map {
            try debt(String(repeating: "a", count: 60) + "\($0)", 2...StreamNumber.highest)
        }
        let fits = [backlog.add(Array(debts[..<1024])), backlog.add(debts)]
        #expect(fits == [true, false] && backlog.debts.count == 1024)
        backlog.settle(Set(debts.map(\.member.address)), upTo: StreamNumber.highest.previous)
        #expect(backlog.encode().count <= RegisterState.valueBytesMax)
    }

    @Test func `the first format is read`() throws {
        let tests = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let sample = Array(try Data(contentsOf: tests.appending(path: "released/records/group-backlog")))
        let backlog = try GroupBacklog(decoding: sample)
        #expect(try backlog.debts == [debt("bob", 2...600)] && backlog.encode() == sample)
    }
}
