import RoostConsensus
import RoostCore
import RoostNode
import RoostRegisters
import RoostRing
import Testing

struct FollowingTests {
    private func id(_ number: UInt64) -> NodeID { NodeID(high: 1, low: number) }

    private func member(_ number: UInt64) -> Member {
        Member(
            id: id(number), name: "n\(number)", zone: "a", address: "n\(number).example:7401",
            clientAddress: "n\(number).example:7400", weight: 1)
    }

    private func ring(_ size: UInt64) throws -> EpochRecord {
        try EpochRecord.first(clusterID: id(99), members: (1...size).map(member), slotCount: .least)
    }

    /// A round has a letter for each node: its journal is `w`hole or `b`roken, or it is `s`ilent.
    private func verdicts(_ rounds: [(Substring, EpochRecord)]) -> [ChangeCursor.Verdict] {
        var cursor = ChangeCursor()
        return rounds.map { letters, ring in
            var readings: [NodeID: ChangeCursor.Reading] = [:]
            for (number, letter) in zip(UInt64(1)..., letters) where letter != "s" {
                readings[id(number)] = (ChangeCursor.Place(process: 1, positions: [0]), letter == "w")
            }
            return cursor.advance(by: readings, in: ring)
        }
    }

    @Test(arguments: [
        ("b w", ChangeCursor.Verdict.complete), ("b w b", .gap), ("bbb wws", .complete), ("bbb wwb www bww", .complete),
        ("bbb wwb bww", .gap), ("bbb wbb", .gap), ("bbb wbs", .gap), ("bbb wss", .undecided),
        ("bbb wss wws", .complete),
    ])
    func `a round is complete unless a majority may have decided unseen`(story: String, last: ChangeCursor.Verdict)
        throws
    {
        let rounds: [(Substring, EpochRecord)] = try story.split(separator: " ").map {
            ($0, try ring(UInt64($0.count)))
        }
        #expect(verdicts(rounds).first == .gap)
        #expect(verdicts(rounds).last == last)
    }

    @Test func `members that have left count as unread`() throws {
        let later = try ring(3).changed(.add(member(4)))
        #expect(verdicts([("bbb", try ring(3)), ("wwwb", later)]).last == .complete)
        #expect(verdicts([("bbbbbb", try ring(6)), ("wwww", later)]).last == .gap)
    }

    private func state(bytes: Int) -> RegisterState {
        let ballot = Ballot(round: 1, proposer: id(1))
        return RegisterState(promised: ballot, accepted: ballot, value: Array(repeating: 1, count: bytes))
    }

    @Test func `a full journal drops the oldest, and tells a reader who is behind`() {
        var journal = ChangeJournal()
        let start = journal.read(from: nil, room: 1).next
        for _ in 0..<100 { journal.note(state(bytes: 65536), at: Address(group: 7)) }
        #expect(journal.read(from: start, room: 1).changes == nil)
        let page = journal.read(from: 98, room: 1)
        #expect(page.changes?.names == [Address(group: 7).text] && page.next == 99 && !page.isLast)
    }

    @Test func `what changes with messages and files is noted only when it is emptied`() throws {
        let alice = try #require(Address("alice"))
        var journal = ChangeJournal()
        let start = journal.read(from: nil, room: 1).next
        for key in [Address(group: 7).part(.order), alice.part(.quotas), alice.part(.backup)] {
            journal.note(state(bytes: 1), at: key)
        }
        #expect(journal.read(from: start, room: 1).next == start)
        journal.note(state(bytes: 0), at: alice.part(.backup))
        #expect(journal.read(from: start, room: 1).changes?.names == ["alice"])
    }
}
