import RoostControl
import RoostCore
import RoostMessages
import RoostNode
import RoostPeerCodec
import RoostRing
import RoostServerCore
import RoostSimulator

/// Machines in the middle of their work, captured from a simulated cluster. Each input runs on copies of them.
public struct FuzzFixture: Sendable {
    var frames = SampleSet()
    var datagrams = SampleSet()
    var clients = SampleSet()
    var records = SampleSet()
    /// The ring records that were sent.
    private(set) var rings: [[UInt8]] = []
    /// The register values that were accepted, each after a byte for the kind of its address.
    private(set) var registers: [[UInt8]] = []
    /// The sessions that have sent frames, the latest first.
    private var sessions: [GatewayToken] = []

    private static let load =
        "slots=8 people=4 devices=2 messages=10 lifetime-seconds=5 groups=1 group-messages=5 member-changes=5 "
        + "contact-changes=6 blocks=2 restrictions=2 erasures=2 disconnects=8 chain-changes=4"
    /// A cluster in which nearly every kind of message occurs.
    private static let cluster =
        "nodes=3 spares=1 ring-changes=3 setting-changes=2 handle-takings=4 account-operations=6 crashes=4 pauses=1 "
        + "partitions=2 unreadable-percent=5 bit-rots=1 wipes=1"
    /// A single node is its own majority, so a message goes all the way to its recipient in one machine.
    private static let singleNode = "nodes=1 mailbox-messages=40 lagging-messages=8"
    /// Accounts leave the memory and return.
    private static let idle: String =
        "nodes=2 safety-seconds=12 cache=0 idle-ms=20 inside-bytes=300 absences=8 crashes=4"

    /// Runs simulations and captures events of every kind.
    public init(seed: UInt64 = 1) {
        var fixture = FuzzFixture(empty: ())
        for shape in [FuzzFixture.cluster, FuzzFixture.singleNode, FuzzFixture.idle] {
            var simulation = Simulation(seed: seed, options: SimulationOptions("\(FuzzFixture.load) \(shape)"))
            simulation.observer = { fixture.record($0) }
            _ = simulation.run()
            fixture.frames.beginRun()
            fixture.clients.beginRun()
        }
        self = fixture
        recordMailboxQueries()
    }

    private init(empty _: Void) {}

    private mutating func record(_ event: RecordedEvent) {
        switch event {
        case .peerFrame(_, _, from: _, let bytes, now: _):
            frames.add(.init(event: event, bytes: bytes), of: FuzzFixture.kind(ofPeerFrame: bytes))
            record(contentsOf: bytes)
        case .datagram(_, from: _, let bytes, now: _):
            guard let datagram = FuzzFixture.datagram(bytes) else { return }
            datagrams.add(.init(event: event, bytes: bytes), of: FuzzFixture.kind(of: datagram))
        case .clientFrame(_, let session, let frame, _, _):
            let others = sessions.filter { $0 != session }
            clients.add(.init(event: event, otherSessions: others), of: FuzzFixture.kind(of: frame))
            sessions = [session] + others.prefix(3)
        case .record(_, let record, at: _, _, now: _):
            let body: [UInt8] = record.kind == ReplicaRecord.Kind.bundle.rawValue ? record.body : []
            records.add(.init(event: event, bytes: [record.kind] + record.head + body), of: [record.kind])
        }
    }

    /// Captures the messages behind HTTP requests that simulated people do not make.
    private mutating func recordMailboxQueries() {
        for (_, sample) in frames.all.reversed() {
            guard case .peerFrame(var shard, let control, _, let bytes, let now) = sample.event,
                shard.ring?.members.count == 1, case .message(.request(let request)) = FuzzFixture.decoded(bytes),
                case .replicate(let batch) = request.kind
            else { continue }
            let user = batch.recipient
            let queries: [MailboxRequest] =
                user.isGroup
                ? [.readers(user)] : [.unread(user), .requests(user), .request(user: user, from: batch.sender)]
            var actions: [ShardAction] = []
            for query in queries { shard.mailboxRequested(query, token: 1, now: now, into: &actions) }
            while let action = actions.popLast() {
                guard case .send(let peer, let message) = action else { continue }
                record(.peerFrame(shard, control, from: peer, bytes: FuzzFixture.encoded(.message(message)), now: now))
                shard.peerSent(message, from: peer, now: now, into: &actions)
            }
        }
    }

    /// Keeps parts of a frame that are worth an input of their own.
    private mutating func record(contentsOf frame: [UInt8]) {
        guard let frame = FuzzFixture.decoded(frame) else { return }
        switch frame {
        case .control(.ring(let record)) where rings.count < 12 && rings.last != record:
            rings.append(record)
        case .message(.request(let request)):
            guard case .acceptRegister(_, let key, _, let value) = request.kind else { return }
            let input = [RegisterKind(key).rawValue] + value
            if registers.count < 64, !registers.contains(input) { registers.append(input) }
        default: break
        }
    }

    /// A frame without its length.
    static func encoded(_ frame: PeerFrame) -> [UInt8] {
        var writer = ByteWriter()
        PeerFrame.write(frame, to: &writer)
        return Array(writer.bytes[PeerFrame.lengthBytes...])
    }

    static func decoded(_ bytes: [UInt8]) -> PeerFrame? {
        do throws(ByteReaderError) {
            return try PeerFrame.read(bytes, in: 0..<bytes.count)
        } catch {
            return nil
        }
    }
}
