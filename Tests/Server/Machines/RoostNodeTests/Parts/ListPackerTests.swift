import RoostCore
import RoostMessages
import RoostNode
import RoostRing
import Testing

@Suite struct ListPackerTests {
    private let near: NodeID = UniqueID(high: 1, low: 1)
    private let far: NodeID = UniqueID(high: 2, low: 2)

    private func ack(_ number: Int) -> PeerMessage {
        .reply(GatewayReply(token: GatewayToken(unchecked: UInt64(number)), kind: .accountsChecked([])))
    }

    private func packed(_ actions: [ShardAction], from start: Int = 0) throws -> [ShardAction] {
        let member = Member(id: near, name: "near", zone: "z", address: "a:1", clientAddress: "a:2")
        var (view, actions) = (GatewayView(node: near, firstToken: 1), actions)
        view.adopt(RingTable(try EpochRecord.first(clusterID: UniqueID(high: 3, low: 3), members: [member])))
        ListPacker.pack(&actions, from: start, &view)
        return actions
    }

    @Test func `no message overtakes another to its node, and another region gets no list`() throws {
        let actions: [ShardAction] = [
            .send(near, ack(0)), .send(near, ack(1)), .send(far, ack(2)), .checkLog, .send(far, ack(3)),
            .send(near, ack(4)), .send(near, .subscribeAgain), .send(near, ack(5)),
        ]
        let expected: [ShardAction] = [
            actions[0], .send(near, .list(PeerList([ack(1), ack(4)]))), actions[2], .checkLog, actions[4], actions[6],
            actions[7],
        ]
        #expect(try packed(actions, from: 1) == expected)
    }

    @Test func `a full list is followed by another`() throws {
        let acks = (0..<PeerList.countMax + 2).map(ack)
        let lists = [acks.prefix(PeerList.countMax), acks.suffix(2)].map { PeerMessage.list(PeerList(Array($0))) }
        #expect(try packed(acks.map { .send(near, $0) }) == lists.map { .send(near, $0) })
    }
}
