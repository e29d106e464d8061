import RoostCore
import RoostMessages
import RoostPeerCodec
import Testing

/// The messages that only nodes with a capability get.
@Suite struct OptionalMessageTests {
    private let confirmed = PeerMessage.reply(GatewayReply(token: 1, kind: .accountsChecked([])))

    @Test func `a list is refused if it is too long, or holds a list or another kind`() {
        let long = Array(repeating: confirmed, count: PeerList.countMax + 1)
        for messages in [long, [.list(PeerList([confirmed]))], [.subscribeAgain]] {
            var writer = ByteWriter()
            PeerMessageCodec.write(.list(PeerList(messages)), to: &writer)
            let bytes = writer.bytes
            #expect(throws: ByteReaderError.self) { try PeerMessageCodec.read(bytes, in: 0..<bytes.count) }
        }
    }

    @Test func `each one survives the wire, and is refused when it is cut off`() throws {
        let bob = try #require(Address("bob"))
        let gap = try #require(Gap(user: bob, key: StreamKey(device: 1, stream: 2), from: 3, upTo: 4))
        let close = ReplicaRequest.CloseGap(token: 5, gap: gap, isFinal: true)
        let message = GatewayReply.Fetched.Message(number: 3, sentAt: 4, body: [5])
        let stream = GatewayReply.Fetched(key: gap.key, sender: bob, watermark: 0, messages: [message])
        let data = RestoredData(
            page: CopyPage(items: [.lastSeen(bob, at: 1)], next: nil), runs: [.init(user: bob, stream: stream)])
        let listing = AccountListing(entries: [.init(whole: bob, digest: 1, messageBytes: 2)], isLast: false)
        let messages: [PeerMessage] = [
            .request(ReplicaRequest(slot: Slot(8), version: 9, kind: .listAccounts(token: 1, after: bob))),
            .request(ReplicaRequest(slot: Slot(8), version: 9, kind: .restore(token: 1, data))),
            .reply(GatewayReply(token: 1, kind: .accounts(listing))),
            .identity(.begun(bob, 6)), .identity(.heard(7, shard: 255, of: 256)),
            .request(ReplicaRequest(slot: Slot(8), version: 9, kind: .closeGap(close))),
            .list(PeerList([confirmed, confirmed])),
        ]
        for message in messages {
            var writer = ByteWriter()
            PeerMessageCodec.write(message, to: &writer)
            let bytes = writer.bytes
            #expect(try PeerMessageCodec.read(bytes, in: 0..<bytes.count) == message)
            #expect(throws: ByteReaderError.self) { try PeerMessageCodec.read(bytes, in: 0..<bytes.count - 1) }
        }
    }
}
