import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import Testing

/// Replies name slots. A node with another ring, or with bad memory, may name any number.
@Suite struct ReplySlotTests {
    private var cluster: ShardCluster
    private let client: ShardCluster.Client
    private let alice: Address

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        alice = Address(try cluster.createUser("alice", devices: [1]))
        client = cluster.connect(try cluster.createUser("bob", devices: [9]), 9)
        _ = cluster.received(client)
    }

    /// The replies that name a slot.
    private func replies(about slot: Slot) -> [GatewayReply.Kind] {
        let key = StreamKey(device: 1, stream: 1)
        let body = MessageContent(MessageHeader(), body: [7]).bytes
        return [
            .push(
                .init(slot: slot, key: key, sender: alice, number: 1, watermark: 0, sentAt: 1, body: body)),
            .announce(slot: slot, key: key, sender: alice, number: 2, watermark: 0),
            .receipt(slot: slot, .init(reader: alice, key: key, deliveredUpTo: 3, readUpTo: 0)),
            .seen(slot: slot, key, sender: alice, upTo: 1), .requested(slot: slot, by: alice, group: nil),
            .compared(slot, isEqual: false), .fanOutStored([Slot(1), slot]),
        ]
    }

    @Test mutating func `a reply about a slot of the ring reaches the client`() {
        for reply in replies(about: Slot(1)) { cluster.reply(reply, by: 1, to: client) }
        #expect(cluster.received(client).count >= 3)
    }

    @Test mutating func `a reply about a slot that the ring does not have is ignored`() {
        for reply in replies(about: Slot(60_000)) {
            cluster.reply(reply, by: 1, to: client)
            cluster.reply(reply, by: 1, to: client, session: 12_345)
        }
        #expect(cluster.received(client) == [])
    }
}
