import RoostCore
import RoostMailbox
import RoostMessages
import RoostNode
import Testing

@Suite("A replica's work with its log")
struct PendingLogTests {
    @Test func `a refused mark is logged later with its value of that time`() throws {
        var bench = try ReplicaBench()
        var log = PendingLog()
        log.stallMarks(of: [bench.acknowledge(upTo: 1)])
        let later: ReplicaRecord = bench.acknowledge(upTo: 2)
        log.logStalled(&bench.accounts, into: &bench.actions)
        #expect(bench.actions == [.append([later.logRecord(slot: bench.slot)], isDurable: false, token: 1)])
        #expect(!log.isStalled)
    }

    @Test func `a mark takes the refused loss of its stream along`() throws {
        var bench = try ReplicaBench()
        var log = PendingLog()
        let run = LostNumbers(from: 1, upTo: 1)
        let lost: ReplicaRecord? = bench.accounts[0].lose(bench.key, from: bench.alice, run, freed: &bench.freed)
        let records: [ReplicaRecord] = [try #require(lost), bench.acknowledge(upTo: 2)]
        log.stallMarks(of: [records[0]])
        log.logMark(records[1], slot: bench.slot, &bench.accounts, into: &bench.actions)
        #expect(bench.actions == [.append(records.map { $0.logRecord(slot: Slot(0)) }, isDurable: false, token: 1)])
    }

    @Test func `no mark of a list can reach the log without a refused loss`() throws {
        var bench = try ReplicaBench()
        var log = PendingLog()
        let run = LostNumbers(from: 1, upTo: 1)
        let lost: ReplicaRecord? = bench.accounts[0].lose(bench.key, from: bench.alice, run, freed: &bench.freed)
        let records: [ReplicaRecord] = [try #require(lost), bench.acknowledge(upTo: 2), bench.acknowledge(upTo: 3)]
        log.stallMarks(of: [records[0]])
        log.gatherMarks()
        for mark in records.dropFirst() { log.logMark(mark, slot: bench.slot, &bench.accounts, into: &bench.actions) }
        log.logGathered(&bench.accounts, into: &bench.actions)
        #expect(bench.actions == [.append(records.map { $0.logRecord(slot: Slot(0)) }, isDurable: false, token: 1)])
    }
}
