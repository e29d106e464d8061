import RoostCore
import Testing

@Suite struct MessageExpiryTests {
    private func expiry(_ header: MessageHeader, sentAt: WallTime = 10_500) -> MessageExpiry {
        MessageContent.expiry(of: MessageContent(header, body: [1]).bytes, sentAt: sentAt)
    }

    @Test func `a message expires after its lifetime, rounded up to a second`() {
        let expiry = expiry(MessageHeader(lifetimeSeconds: 5))
        #expect(expiry == MessageExpiry(seconds: 16))
        #expect(!expiry.isDue(wallTime: 15_999))
        #expect(expiry.isDue(wallTime: 16_000))
    }

    @Test func `a message without a lifetime, a lifetime change and a group event never expire`() {
        #expect(expiry(.plain) == .never)
        #expect(expiry(MessageHeader(kind: .lifetimeChange, lifetimeSeconds: 5)) == .never)
        #expect(expiry(MessageHeader(kind: .groupEvent, lifetimeSeconds: 5)) == .never)
        #expect(!MessageExpiry.never.isDue(wallTime: WallTime(unchecked: .max)))
    }

    @Test func `an expiry notice does not expire again`() {
        let expired = MessageContent.expiry(of: MessageContent.expired.bytes, sentAt: 0)
        #expect(expired == .expired)
        #expect(!expired.isDue(wallTime: WallTime(unchecked: .max)))
    }

    @Test(arguments: [UInt64.max, UInt64.max - 1, 4_294_967_295_000].map(WallTime.init(unchecked:)))
    func `an expiry beyond the stored format becomes the latest possible one`(sentAt: WallTime) {
        let expiry = expiry(MessageHeader(lifetimeSeconds: .max), sentAt: sentAt)
        #expect(expiry.isAhead)
        #expect(expiry == MessageExpiry(seconds: .max - 1))
    }

    @Test func `the header contains the lifetime besides all other fields`() throws {
        let key = StreamKey(device: 5, stream: 6)
        let about = MessageReference(key: key, number: 9, sentAt: 7)
        let header = MessageHeader(kind: .edit, isForwarded: true, about: about, lifetimeSeconds: 86_400)
        let content = MessageContent(header, body: [1, 2])
        #expect(content.header == header)
        #expect(content.body == [1, 2])
    }
}
