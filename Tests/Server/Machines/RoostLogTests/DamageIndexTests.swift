import RoostCore
import RoostLog
import RoostServerCore
import Testing

/// Tests when a damaged segment can be deleted.
@Suite struct DamageIndexTests {
    private let slots = (0..<8).map { Slot($0) }

    private func hit(_ segment: UInt32, _ slots: LogCorruption.Slots) -> LogCorruption {
        LogCorruption(segment: segment, range: 0..<10, slots: slots, hasLostHeads: true)
    }

    @Test func `a damaged segment is deleted when its last slot is restored`() {
        var damageIndex = DamageIndex()
        let found = damageIndex.damaged([hit(4, .these([slots[1], slots[2]])), hit(5, .these([slots[2]]))], of: slots)
        let (four, five) = (DamagedBytes(segment: 4, from: 0, upTo: 10), DamagedBytes(segment: 5, from: 0, upTo: 10))
        #expect(
            found.slots
                == [SlotDamage(slot: slots[1], parts: [four]), SlotDamage(slot: slots[2], parts: [four, five])])
        #expect(found.whole.isEmpty)
        #expect(damageIndex.restored(slots[2]) == [5])
        #expect(damageIndex.restored(slots[7]).isEmpty)
        #expect(damageIndex.restored(slots[1]) == [4])
        #expect(damageIndex.restored(slots[1]).isEmpty)
    }

    /// The header, which held no records, and a block are damaged. The header says nothing about the block.
    @Test(arguments: [false, true])
    func `a damaged part without records does not hide the damage of other parts`(isHeaderFirst: Bool) {
        var damageIndex = DamageIndex()
        let parts = [hit(4, .these([])), hit(4, .these([slots[3]]))]
        let found = damageIndex.damaged(isHeaderFirst ? parts : parts.reversed(), of: slots)
        #expect(found.slots.map(\.slot) == [slots[3]])
        #expect(found.whole.isEmpty)
        #expect(damageIndex.restored(slots[3]) == [4])
    }

    @Test func `a damaged segment that lost no records is deleted at once`() {
        var damageIndex = DamageIndex()
        let found = damageIndex.damaged([hit(4, .these([])), hit(5, .all)], of: slots)
        #expect(found.slots.map(\.slot) == slots)
        #expect(found.whole == [4])
    }
}
