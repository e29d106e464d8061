import RoostCore
import RoostMembership
import RoostNode
import RoostRing
import RoostSession
import RoostSimulator
import RoostWire

/// Runs inputs that arrive over sockets.
extension FuzzFixture {
    /// Runs a byte that chooses the moment, followed by a frame from another node.
    func hearPeer(_ input: [UInt8]) -> Bool {
        let bytes = input.dropFirst()
        guard let frame = FuzzFixture.decoded(bytes), let choice = input.first else { return false }
        guard let sample = frames.sample(for: bytes, choice: choice),
            case .peerFrame(let shard, let control, let peer, _, let now) = sample.event
        else { return true }
        switch frame {
        case .message(let message):
            var harness = MachineHarness(shard, now: now)
            harness.step { $0.peerSent(message, from: peer, now: now, into: &$1) }
            if case .message(let usual) = FuzzFixture.decoded(sample.bytes) {
                harness.step { $0.peerSent(usual, from: peer, now: now, into: &$1) }
            }
            harness.advanceTime()
        case .control(let message):
            var harness = MachineHarness(control, now: now)
            harness.step { $0.received(message, from: peer, now: now, into: &$1) }
            harness.advanceTime()
        case .hello(let hello):
            let incarnation = NodeIncarnation(boot: 2, process: 1, position: 5)
            var machine = IdentityGuard(
                node: peer, own: incarnation, isLogDamaged: false, memory: KnownIncarnations(), now: now)
            if case .accepted = machine.validate(hello, cluster: control.cluster) {
                machine.record(hello.incarnation, of: hello.node)
            }
            _ = machine.hello(to: hello.node, cluster: control.cluster, position: 6)
        case .ping, .pong: break
        }
        return true
    }

    /// Runs a byte that chooses the moment, followed by a datagram, whose checksum is corrected.
    func hearGossip(_ input: [UInt8]) -> Bool {
        guard let choice = input.first, let sample = datagrams.sample(for: [], choice: choice),
            case .datagram(let control, let address, _, let now) = sample.event, input.count > 5
        else { return false }
        var writer = ByteWriter()
        writer.writeRaw(input.dropFirst().dropLast(4))
        writer.writeFixed(CRC32C.checksum(writer.bytes))
        do throws(MembershipError) {
            let datagram = try GossipDatagram(decoding: writer.bytes)
            var harness = MachineHarness(control, now: now)
            harness.step { $0.received(datagram, from: address, now: now, into: &$1) }
            harness.advanceTime()
            return true
        } catch {
            return false
        }
    }

    /// Runs a byte that chooses the moment, one for the encoding, and a client's frame.
    func hearClient(_ input: [UInt8]) -> Bool {
        guard input.count >= 2 else { return false }
        let encoding = ClientEncoding.allCases[Int(input[1]) % ClientEncoding.allCases.count]
        do throws(WireError) {
            let frame = try ClientFrameCodec.decodeClientFrame(Array(input.dropFirst(2)), encoding)
            guard let sample = clients.sample(for: FuzzFixture.kind(of: frame), choice: input[0]),
                case .clientFrame(let shard, let session, let usual, let now, let wall) = sample.event
            else { return true }
            var harness = MachineHarness(shard, now: now)
            for frames in [[frame], [usual, frame]] {
                harness.step {
                    $0.clientSent(frames, session: session, now: now, wallTime: wall, into: &$1)
                }
            }
            harness.advanceTime()
            return true
        } catch {
            return false
        }
    }

    var clientSeeds: [[UInt8]] {
        clients.all.flatMap { choice, sample -> [[UInt8]] in
            guard case .clientFrame(_, session: _, let frame, now: _, wallTime: _) = sample.event else {
                return []
            }
            return ClientEncoding.allCases.enumerated().map { place, encoding in
                [choice, UInt8(place)] + ClientFrameCodec.encode(frame, encoding)
            }
        }
    }

    /// Identifies the kind of a frame with two bytes.
    static func kind(of frame: ClientFrame) -> [UInt8] {
        switch frame {
        case .hello: [0, 0]
        case .send(let send): [1, send.content.header.kind.rawValue]
        case .ack: [2, 0]
        case .read: [3, 0]
        case .receiptsKnown: [4, 0]
        case .query: [5, 0]
        case .ping: [6, 0]
        case .watch: [7, 0]
        case .typing: [8, 0]
        }
    }
}
