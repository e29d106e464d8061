import RoostCore
import RoostMessages
import RoostNode
import Testing

/// After a change of the ring, an owner's late answer to the old subscription looks like its answer to the new one.
@Suite struct StaleSubscriptionTests {
    @Test(arguments: [0, 100] as [Epoch])
    func `an owner that refuses a subscription after its answer is asked again`(ownersEpoch: Epoch) throws {
        var cluster = try ShardCluster(nodes: 3, shards: 1)
        try cluster.register("bob")
        cluster.begin()
        let bob = try cluster.connect("bob", node: 0)
        cluster.messages = []
        cluster.reply(.stale(epoch: ownersEpoch), by: 1, to: bob)
        cluster.pass(.seconds(2))
        let subscriptions = cluster.messages.count { message in
            guard case .request(let request) = message, case .subscribe = request.kind else { return false }
            return true
        }
        #expect(subscriptions == 1)
    }
}
