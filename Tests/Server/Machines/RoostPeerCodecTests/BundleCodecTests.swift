import RoostConsensus
import RoostCore
import RoostMessages
import RoostNode
import RoostPeerCodec
import RoostServerCore
import Testing

@Suite("Bundles in the log and between nodes")
struct BundleCodecTests {
    private let bob: Address
    private let records: [ReplicaRecord]
    private let bundle: LogRecord

    init() throws {
        let bob = try #require(Address("bob"))
        let key = StreamKey(device: 3, stream: 1)
        let ballot = Ballot(round: 1, proposer: UniqueID(high: 1, low: 1))
        let records: [ReplicaRecord] = [
            .register(key: bob, RegisterState(promised: ballot, accepted: ballot, value: [1])),
            .watermark(.init(user: bob, by: .device(5), key: key, sender: bob, upTo: 1)), .lastSeen(bob, at: 9),
            .message(.init(recipient: bob, sender: bob, key: key, number: 2, bodyHash: 7, sentAt: 8)),
        ]
        let input: [(record: ReplicaRecord, body: [UInt8])] = records.map { ($0, $0 == records.last ? [4, 2] : []) }
        let made: LogRecord? = AccountBundle.record(of: bob, slot: Slot(1), from: input)
        self.bob = bob
        self.records = records
        bundle = try #require(made)
    }

    private func page(head: [UInt8]) throws -> PeerMessage {
        var reader = ByteReader(head)
        var page = CopyPage(items: [.lastSeen(bob, at: 1)], next: nil)
        page.bundles = [CopyPage.Bundle(head: try BundleHead(from: &reader), body: bundle.body)]
        return .reply(GatewayReply(token: 1, kind: .page(page)))
    }

    private func encoded(_ message: PeerMessage) -> [UInt8] {
        var writer = ByteWriter()
        PeerMessageCodec.write(message, to: &writer)
        return writer.bytes
    }

    @Test func `a bundle returns its records and bodies`() throws {
        let items = try AccountBundle.items(of: bob, in: bundle.body)
        #expect(items.map(\.record) == records)
        var bodies: [[UInt8]] = []
        for case .inside(let range) in items.map(\.body) { bodies.append(Array(bundle.body[range])) }
        #expect(bodies == [[4, 2]])
    }

    @Test func `a bundle that is cut off or of another account is refused`() throws {
        let ann = try #require(Address("ann"))
        #expect(throws: ByteReaderError.self) { try AccountBundle.items(of: ann, in: bundle.body) }
        for count in bundle.body.indices {
            #expect(throws: ByteReaderError.self) { try AccountBundle.items(of: bob, in: Array(bundle.body[..<count])) }
        }
        for count in bundle.head.indices {
            #expect(throws: ByteReaderError.self) {
                try ReplicaRecord(kind: bundle.kind, head: Array(bundle.head[..<count]))
            }
        }
    }

    @Test func `requests for changes and their pages arrive whole or not at all`() throws {
        let pulls: [ReplicaRequest.PullChanges] = [
            .init(token: 1, after: nil, upTo: nil, known: []),
            .init(
                token: 2, after: nil, upTo: bob, known: [.init(name: .max, digest: .max), .init(name: 1, digest: 2)]),
        ]
        var messages: [PeerMessage] = pulls.map { .request(.init(slot: Slot(1), version: 1, kind: .pullChanges($0))) }
        messages.append(try page(head: bundle.head))
        for message in messages {
            let bytes: [UInt8] = encoded(message)
            #expect(try PeerMessageCodec.read(bytes, in: bytes.indices) == message)
            for count in bytes.indices {
                #expect(throws: ByteReaderError.self) { try PeerMessageCodec.read(bytes, in: 0..<count) }
            }
        }
    }

    @Test func `a bundle that refers to the sender's log is refused`() throws {
        // A head ends with the number of its references.
        let bytes: [UInt8] = encoded(try page(head: Array(bundle.head.dropLast()) + [UInt8](repeating: 1, count: 13)))
        #expect(throws: ByteReaderError.self) { try PeerMessageCodec.read(bytes, in: bytes.indices) }
    }
}
