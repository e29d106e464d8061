import RoostCore
import RoostServer
import Testing

@Suite struct SilentPeersTests {
    private let (first, second) = (NodeID(high: 1, low: 1), NodeID(high: 1, low: 2))

    @Test(arguments: [true, false])
    func `a linked node is silent until its heartbeat comes or its link breaks`(breaks: Bool) {
        var silent = SilentPeers()
        let changes = (1...SilentPeers.roundsMax + 1).filter {
            silent.endRound(linked: [first, second], heard: $0.isMultiple(of: 2) ? [second] : [])
        }
        #expect(changes == [SilentPeers.roundsMax] && silent.nodes == [first])
        let hasChanged = silent.endRound(linked: breaks ? [] : [first], heard: breaks ? [] : [first])
        #expect(hasChanged && silent.nodes.isEmpty)
    }
}
