import RoostCore
import RoostFrameCodec
import RoostFrames
import Testing

/// The hand-written binary codec and the protobuf library agree. The library decodes every frame with an unknown field,
/// and every frame for a client.
@Suite struct PlainFrameTests {
    private var random = SeededRandom(seed: 21)

    private static let names = ["a", "bob", "~5f0c2a91d3e4b687", String(repeating: "x", count: 64)]

    private mutating func number() -> UInt64 {
        random.below(4) == 0 ? 0 : random.next() >> UInt64(24 + random.below(40))
    }

    private mutating func number<Number: TypedNumber>() -> Number { Number(unchecked: number()) }

    private mutating func body() -> [UInt8] {
        (0..<random.below(4) * random.below(100)).map { _ in UInt8(truncatingIfNeeded: random.next()) }
    }

    private mutating func name() -> String { PlainFrameTests.names[random.below(PlainFrameTests.names.count)] }

    private mutating func header() throws -> MessageHeader {
        guard random.below(3) == 0 else { return .plain }
        let key = StreamKey(device: number(), stream: number())
        let author = MessageOrigin(
            author: try #require(Address(name())), to: try #require(Address(name())), key: key, number: number())
        return MessageHeader(
            kind: try #require(MessageHeader.Kind.allCases.randomElement(using: &random)),
            isForwarded: random.below(2) == 0,
            about: random.below(2) == 0 ? .init(key: key, number: number(), sentAt: number()) : nil,
            origin: random.below(2) == 0 ? author : nil, lifetimeSeconds: UInt32(truncatingIfNeeded: number()))
    }

    private mutating func clientFrame() throws -> ClientFrame {
        let key = StreamKey(device: number(), stream: number())
        guard random.below(3) > 0 else { return .ack(key, upTo: number()) }
        return try .send(
            .init(
                id: number(), to: name(), stream: key.stream, number: number(),
                content: MessageContent(header(), body: body()), isRetry: random.below(2) == 0,
                seen: random.below(2) == 0 ? SeenKeys(own: UInt32(random.below(300)), other: .max) : nil))
    }

    private mutating func serverFrame() throws -> ServerFrame {
        let key = StreamKey(device: number(), stream: number())
        let address = try #require(Address(name()))
        switch random.below(3) {
        case 0: return .sent(to: address, stream: key.stream, upTo: number(), sentAt: number())
        case 1:
            let run = try #require(NumberRuns.Run(from: 3, upTo: 5))
            return .receipt(
                .init(
                    reader: address, key: key, deliveredUpTo: number(), readUpTo: number(),
                    expired: random.below(4) == 0 ? NumberRuns([run]) : NumberRuns()))
        default:
            return try .message(
                .init(
                    from: address, key: key, number: max(1, number()), content: MessageContent(header(), body: body()),
                    lostFrom: number(), sentAt: number()))
        }
    }

    @Test mutating func `the library decodes hand-written frames`() throws {
        for _ in 0..<5000 {
            let frame = try serverFrame()
            #expect(try ClientFrameCodec.decodeServerFrame(ClientFrameCodec.encode(frame, .proto), .proto) == frame)
        }
    }

    @Test func `a binary message, sent and receipt have these bytes`() throws {
        let bob = try #require(Address("bob"))
        let key = StreamKey(device: 5, stream: 300)
        let message = ServerFrame.Message(from: bob, key: key, number: 1, body: [0xFF], sentAt: 0)
        #expect(
            ClientFrameCodec.encode(.message(message), .proto) == [
                0x22, 22, 0x0A, 3, 0x62, 0x6F, 0x62, 0x11, 5, 0, 0, 0, 0, 0, 0, 0, 0x18, 0xAC, 2, 0x20, 1, 0x2A, 1,
                0xFF,
            ])
        #expect(
            ClientFrameCodec.encode(.sent(to: bob, stream: 2, upTo: 7), .proto) == [
                0x1A, 9, 0x0A, 3, 0x62, 0x6F, 0x62, 0x10, 2, 0x18, 7,
            ])
        let receipt = StreamReceipt(reader: bob, key: key, deliveredUpTo: 7, readUpTo: 0)
        #expect(
            ClientFrameCodec.encode(.receipt(receipt), .proto) == [
                0x2A, 20, 0x0A, 3, 0x62, 0x6F, 0x62, 0x10, 0xAC, 2, 0x18, 7, 0x91, 3, 5, 0, 0, 0, 0, 0, 0, 0,
            ])
    }

    @Test mutating func `the fast path and the library decode intact and damaged frames alike`() throws {
        var read = 0
        for _ in 0..<20_000 {
            var bytes = ClientFrameCodec.encode(try clientFrame(), .proto)
            for _ in 0..<max(0, random.below(5) - 2) where !bytes.isEmpty {
                let place = random.below(bytes.count)
                switch random.below(3) {
                case 0: bytes[place] = UInt8(truncatingIfNeeded: random.next())
                case 1: bytes.remove(at: place)
                default: bytes.insert(UInt8(random.below(64)), at: place)
                }
            }
            let frame: ClientFrame
            do {
                frame = try ClientFrameCodec.decodeClientFrame(bytes, .proto)
            } catch {
                continue
            }
            read += 1
            // Field 15 does not exist in any frame, so the library decodes this one.
            #expect(try ClientFrameCodec.decodeClientFrame(bytes + [0x7A, 0], .proto) == frame, "of \(bytes)")
        }
        #expect(read > 10_000)
    }
}
