import RoostCore
import RoostServer
import Testing

@Suite struct HeardPeersTests {
    @Test func `a node counts from its first heartbeat until they stay away`() {
        let (first, second) = (NodeID(high: 1, low: 1), NodeID(high: 1, low: 2))
        var heard = HeardPeers()
        let changes = (0...2 * HeardPeers.roundsMax).filter {
            heard.endRound(heard: $0 == 0 ? [first, second] : $0.isMultiple(of: 2) ? [second] : [])
        }
        #expect(changes == [0, HeardPeers.roundsMax] && heard.nodes == [second])
    }
}
