import RoostCore
import RoostNode
import RoostRing
import RoostSession
import RoostSimulator
import RoostWire

/// Machines in the middle of their work, captured from a simulated cluster. Each input runs on copies of them.
public struct FuzzFixture: Sendable {
    var frames = SampleSet(kindBytes: 3)
    var datagrams = SampleSet(kindBytes: 0, samplesMax: 14, stride: 2)
    var clients = SampleSet(kindBytes: 2)
    var records = SampleSet(kindBytes: 1)
    /// The ring records that were sent.
    private(set) var rings: [[UInt8]] = []
    /// The register values that were accepted, each after a byte for the kind of its address.
    private(set) var registers: [[UInt8]] = []

    /// The options of a run in which every kind of message occurs: groups, devices, blocks, membership changes, lost
    /// disks.
    static let options =
        "nodes=3 slots=8 spares=1 ring-changes=3 setting-changes=2 people=4 devices=2 messages=10 lifetime-seconds=5 "
        + "groups=1 group-messages=5 member-changes=5 contact-changes=6 blocks=2 erasures=2 handle-takings=4 "
        + "account-operations=6 crashes=4 pauses=1 partitions=2 disconnects=8 unreadable-percent=5 bit-rots=1 wipes=1 "
        + "chain-changes=4 segment-records=64"

    /// Runs a simulation and captures events of every kind.
    public init(seed: UInt64 = 1) {
        let recorder = Recorder()
        var simulation = Simulation(seed: seed, options: SimulationOptions(FuzzFixture.options))
        simulation.observer = { recorder.fixture.record($0) }
        _ = simulation.run()
        self = recorder.fixture
    }

    private init(empty _: Void) {}

    /// Collects events while the simulation runs.
    private final class Recorder {
        var fixture = FuzzFixture(empty: ())
    }

    private mutating func record(_ event: RecordedEvent) {
        switch event {
        case .peerFrame(_, _, from: _, let bytes, now: _):
            frames.add(bytes, event)
            record(contentsOf: bytes)
        case .datagram(_, from: _, let bytes, now: _): datagrams.add(bytes, event)
        case .clientFrame(_, session: _, let frame, now: _, wallTime: _):
            clients.add(FuzzFixture.kind(of: frame), event)
        case .record(_, let record, at: _, _, now: _): records.add([record.kind] + record.head, event)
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

    static func decoded(_ bytes: some Collection<UInt8>) -> PeerFrame? {
        do throws(ByteReaderError) {
            return try PeerFrame.read(Array(bytes), in: 0..<bytes.count)
        } catch {
            return nil
        }
    }
}
