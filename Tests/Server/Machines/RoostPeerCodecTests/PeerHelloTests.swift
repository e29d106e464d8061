import RoostControl
import RoostCore
import RoostPeerCodec
import Testing

/// Every release must read the hello of every other.
@Suite struct PeerHelloTests {
    private static let hello = PeerHello(
        cluster: ClusterID(high: 1, low: 2), node: NodeID(high: 3, low: 4),
        incarnation: NodeIncarnation(boot: 5, process: 6, position: 7),
        offer: VersionOffer(versions: 8...9, capabilities: ["a"], release: "1"))
    private static let offer: [UInt8] = [8, 9, 1, 1, 0x61, 1, 0x31]

    /// Reads a hello that ends with these bytes in place of its offer.
    private func read(offer: [UInt8]) throws -> PeerFrame {
        var writer = ByteWriter()
        PeerFrame.write(.hello(Self.hello), to: &writer)
        let bytes = Array(writer.bytes.dropLast(Self.offer.count)) + offer
        return try PeerFrame.read(bytes, in: PeerFrame.lengthBytes..<bytes.count)
    }

    @Test func `the encoding of an offer never changes, and later fields are ignored`() throws {
        #expect(try read(offer: Self.offer) == .hello(Self.hello))
        #expect(try read(offer: Self.offer + [1, 2, 3]) == .hello(Self.hello))
        var addressed = Self.hello
        addressed.recipient = NodeID(high: .max, low: .max)
        #expect(try read(offer: Self.offer + [UInt8](repeating: 255, count: 16) + [1, 2, 3]) == .hello(addressed))
    }

    @Test func `a reversed range and too many capabilities are refused`() {
        #expect(throws: ByteReaderError.invalidValue(field: "version range")) { try read(offer: [9, 8, 0, 0]) }
        #expect(throws: ByteReaderError.tooLong(25, limit: 24)) { try read(offer: [8, 9, 25]) }
    }
}
