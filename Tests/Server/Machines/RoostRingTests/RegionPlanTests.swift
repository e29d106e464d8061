import RoostCore
import RoostRing
import Testing

@Suite struct RegionPlanTests {
    private static func region(_ number: UInt64, _ name: String, slots: SlotCount = .least, origin: ClusterID? = nil)
        -> Region
    {
        Region(id: UniqueID(high: 9, low: number), name: name, slotCount: slots, seeds: ["h:1"], origin: origin)
    }

    private let europe: Region = region(1, "europe")
    private let asia: Region = region(2, "asia")

    @Test(arguments: [false, true]) func `a link raises all slots, and new seeds raise none`(isRestored: Bool) throws {
        let restoration = Restoration(origin: asia.id, generation: 1, backupAt: 0, restoredAt: 0, isUnderWay: true)
        let linked: EpochRecord = try EpochRecord.first(
            clusterID: europe.id, members: [member(1)], slotCount: .least, restoration: isRestored ? restoration : nil
        ).changed(.regions([europe, asia]))
        #expect(linked.slots.allSatisfy { $0.version == 2 })
        #expect(try EpochRecord(decoding: linked.encode()) == linked)
        var moved: Region = asia
        moved.seeds = ["other:1"]
        #expect(try linked.changed(.regions([europe, moved])).slots == linked.slots)
        for list in [[asia, europe], [europe]] {
            #expect(throws: RingChangeError.regionsDiffer) { try linked.changed(.regions(list)) }
        }
    }

    @Test func `a restored region retires the lost one, which cannot return`() throws {
        let restored: Region = Self.region(3, "asia", origin: asia.id)
        let list: [Region] = try RegionPlan.adding(restored, to: [europe, asia])
        #expect(list.count == 3 && list.active == [europe, restored])
        #expect(try RegionPlan.adding(restored, to: list) == list)
        #expect(try RegionPlan.merging([europe, asia], list) == list)
        #expect(throws: RegionPlan.Refusal.retired("asia")) { try RegionPlan.adding(asia, to: list) }
    }

    @Test func `two clusters that link each other ask the same one first`() {
        #expect(RegionPlan.order(of: [europe, asia]) == RegionPlan.order(of: [asia, europe]))
        #expect(throws: RegionPlan.Refusal.otherService) { try RegionPlan.merging([europe, asia], [asia, europe]) }
    }

    @Test func `the slots of all regions have a limit`() {
        #expect(throws: RegionPlan.Refusal.full) {
            try RegionPlan.adding(Self.region(3, "large", slots: .most), to: [europe])
        }
    }
}
