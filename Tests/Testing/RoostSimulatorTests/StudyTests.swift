import RoostSimulator
import Testing

/// Requirements for gossip and placement in clusters that are too large for other tests.
@Suite("Studies")
struct StudyTests {
    @Test func `a join moves only the new node's share, and shares differ by at most one`() {
        for row in PlacementStudy.run(members: 100) {
            #expect(row.most - row.least <= 1, "\(row.members) members")
            if row.members > 3 { #expect(Double(row.moved) <= row.ideal + 1, "\(row.members) members") }
        }
    }

    @Test(arguments: [10, 50]) func `gossip spreads a death and an epoch at limited cost`(nodes: Int) {
        var study = GossipStudy(nodes: nodes, lossPercent: 5)
        let result = study.run()
        #expect(result.convergenceSeconds >= 0)
        #expect(result.falseDeaths == 0)
        #expect((0...5).contains(result.epochSecondsAll))
        #expect((0...30).contains(result.deathSecondsAll))
        #expect(result.bytesPerNodeSecond < 2000)
    }
}
