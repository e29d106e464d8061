import RoostControl
import RoostCore
import Testing

/// Which directories are older than what their node has reported, and which only look like it.
@Suite struct NodeIncarnationTests {
    private func incarnation(boot: BootCounter, process: UInt64 = 1, position: UInt64 = 0) -> NodeIncarnation {
        NodeIncarnation(boot: boot, process: process, position: position)
    }

    @Test func `a directory that was opened more often is not a rollback`() {
        let remembered = incarnation(boot: 4, process: 40, position: 100)
        #expect(incarnation(boot: 5, process: 50).rollback(by: remembered, recovered: 100) == nil)
        #expect(
            incarnation(boot: 5, process: 50).rollback(by: remembered, recovered: 101) == nil,
            "reported after the start")
        #expect(
            incarnation(boot: 4, process: 40).rollback(by: remembered, recovered: 7) == nil,
            "the remembered position is from this same incarnation")
    }

    @Test func `a directory that was opened less often is a rollback`() {
        let remembered = incarnation(boot: 4, process: 40, position: 100)
        #expect(
            incarnation(boot: 3, process: 30).rollback(by: remembered, recovered: 200) == .boot(found: 3, remembered: 4)
        )
    }

    @Test func `a directory opened as often by another process is a rollback`() {
        let remembered = incarnation(boot: 4, process: 40, position: 100)
        #expect(
            incarnation(boot: 4, process: 41).rollback(by: remembered, recovered: 200) == .boot(found: 4, remembered: 4)
        )
    }

    @Test func `a directory whose log ends before the durable position is a rollback`() {
        let remembered = incarnation(boot: 4, process: 40, position: 100)
        #expect(
            incarnation(boot: 5, process: 50).rollback(by: remembered, recovered: 99)
                == .position(found: 99, remembered: 100))
        #expect(
            incarnation(boot: 5, process: 50).rollback(by: remembered, recovered: nil) == nil,
            "the end of a damaged log is unknown: its slots are quarantined")
    }

    @Test func `the latest incarnation and the highest position are remembered`() {
        let node = NodeID(high: 1, low: 1)
        var memory = KnownIncarnations()
        #expect(memory.incarnation(of: node) == nil)
        #expect(memory.record(incarnation(boot: 2, process: 20, position: 50), of: node) == true)
        #expect(
            memory.record(incarnation(boot: 2, process: 20, position: 60), of: node) == false, "not a new incarnation")
        #expect(memory.record(incarnation(boot: 2, process: 20, position: 55), of: node) == false)
        #expect(memory.incarnation(of: node) == incarnation(boot: 2, process: 20, position: 60))
        #expect(
            memory.record(incarnation(boot: 2, process: 21, position: 90), of: node) == false,
            "the first one reported stays")
        #expect(memory.record(incarnation(boot: 1, process: 10, position: 90), of: node) == false)
        #expect(memory.incarnation(of: node) == incarnation(boot: 2, process: 20, position: 60))
        #expect(memory.record(incarnation(boot: 3, process: 30, position: 10), of: node) == true)
        #expect(
            memory.incarnation(of: node) == incarnation(boot: 3, process: 30, position: 60),
            "a durable position stays durable")
    }

    @Test func `known incarnations are read back from their encoding`() throws {
        var memory = KnownIncarnations()
        for number in 1...5 as ClosedRange<UInt64> {
            memory.record(
                incarnation(boot: BootCounter(clamping: number), process: ~number, position: number << 40),
                of: NodeID(high: 9, low: number))
        }
        let bytes = memory.encode()
        #expect(try KnownIncarnations(decoding: bytes) == memory)
        for end in bytes.indices {
            #expect(throws: ByteReaderError.self) { try KnownIncarnations(decoding: Array(bytes[..<end])) }
        }
        memory.keep(only: [NodeID(high: 9, low: 2), NodeID(high: 9, low: 7)])
        #expect(memory.incarnation(of: NodeID(high: 9, low: 2)) != nil)
        #expect(memory.incarnation(of: NodeID(high: 9, low: 3)) == nil)
    }

    @Test func `the number of known incarnations is limited`() {
        var memory = KnownIncarnations()
        let known = 2 * UInt64(Limits.membersMax)
        for number in 1...known { memory.record(incarnation(boot: 1), of: NodeID(high: 9, low: number)) }
        memory.record(incarnation(boot: 1), of: NodeID(high: 9, low: known + 1))
        #expect(memory.incarnation(of: NodeID(high: 9, low: known)) != nil)
        #expect(memory.incarnation(of: NodeID(high: 9, low: known + 1)) == nil)
        #expect(
            memory.record(incarnation(boot: 2), of: NodeID(high: 9, low: known)) == true,
            "known nodes are always updated")
    }
}
