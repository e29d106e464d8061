import RoostControl
import RoostCore
import RoostRing
import Testing

@Suite struct MemoryPressureTests {
    @Test func `a node is full from 90 percent on, until it is below 85`() {
        var memory = MemoryPressure()
        for (used, changes, hasRoom) in [
            (899, false, true), (900, true, false), (850, false, false), (849, true, true),
        ] {
            let hasChanged: Bool = memory.measured(usedBytes: used, limitBytes: 1000)
            #expect(hasChanged == changes)
            #expect(memory.hasRoom(now: .zero) == hasRoom)
        }
    }

    @Test func `only a member's report counts, until it is withdrawn or old`() throws {
        let record = try EpochRecord.first(
            clusterID: UniqueID(high: 5, low: 5), members: (0..<3).map(SingleControl.member), slotCount: .least)
        var memory = MemoryPressure()
        memory.reported(isFull: true, by: NodeID(high: 9, low: 9), in: record, now: .zero)
        #expect(memory.hasRoom(now: .zero))
        memory.reported(isFull: true, by: SingleControl.ids[1], in: record, now: .zero)
        memory.reported(isFull: false, by: SingleControl.ids[2], in: record, now: .zero)
        #expect(!memory.hasRoom(now: Instant.zero + TimeSpan.seconds(9)))
        #expect(memory.hasRoom(now: Instant.zero + TimeSpan.seconds(10)))
        memory.reported(isFull: false, by: SingleControl.ids[1], in: record, now: .zero)
        #expect(memory.hasRoom(now: .zero))
    }
}
