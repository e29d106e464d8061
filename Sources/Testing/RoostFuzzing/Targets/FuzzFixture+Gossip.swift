import RoostControl
import RoostCore
import RoostMembership
import RoostSimulator

/// Runs inputs for the gossip port. Plain datagrams come without their checksum, which is added here.
extension FuzzFixture {
    private static let keyring: Keyring = {
        var random = SeededRandom(seed: 1)
        return Keyring(MasterKey.random(using: &random))
    }()

    func hearGossip(_ sequence: FrameSequence) -> Bool {
        var cipher = GossipCipher(sender: UniqueID(high: 1, low: 1))
        let decoded = sequence.steps.compactMap { FuzzFixture.datagram(in: $0, &cipher) }
        guard decoded.count == sequence.steps.count,
            let sample = datagrams.sample(of: FuzzFixture.kind(of: decoded[0]), choice: sequence.moment),
            case .datagram(let control, let address, let bytes, let now) = sample.event
        else { return false }
        var harness = MachineHarness(control, now: now)
        for (var datagram, step) in zip(decoded, sequence.steps) {
            if step.options.contains(.addressed) { datagram.cluster = control.cluster }
            datagram.sender = step.options.sender(datagram.sender, or: control.members.map(\.description.id))
            harness.step { $0.received(datagram, from: address, now: $1, into: &$2) }
            if step.options.contains(.thenRecorded), let recorded = FuzzFixture.datagram(bytes) {
                harness.step { $0.received(recorded, from: address, now: $1, into: &$2) }
            }
            harness.advanceTime(by: step.options.pauses)
        }
        return true
    }

    var gossipSeeds: [FrameSequence] {
        var cipher = GossipCipher(sender: UniqueID(high: 2, low: 2))
        let sealed = datagrams.all.prefix(3).map { cipher.seal($0.sample.bytes, with: FuzzFixture.keyring) }
        return datagrams.all.map { FrameSequence(moment: $0.choice, [$0.sample.bytes.dropLast(4)]) }
            + [FrameSequence(sealed, .secondFormat)]
    }

    static func kind(of datagram: GossipDatagram) -> [UInt8] {
        switch datagram.kind {
        case .ping: [0]
        case .ack: [1]
        case .pingRequest: [2]
        case .nack: [3]
        case .gossip: [4]
        case .listRequest: [5]
        case .listPage: [6]
        }
    }

    static func datagram(_ bytes: [UInt8]) -> GossipDatagram? {
        do throws(MembershipError) {
            return try GossipDatagram(decoding: bytes)
        } catch {
            return nil
        }
    }

    private static func datagram(in step: FrameSequence.Step, _ cipher: inout GossipCipher) -> GossipDatagram? {
        guard step.options.contains(.secondFormat) else {
            var writer = ByteWriter()
            writer.writeRaw(step.frame)
            writer.writeFixed(CRC32C.checksum(step.frame))
            return datagram(writer.bytes)
        }
        do throws(GossipCipher.Refusal) {
            return datagram(try cipher.open(step.frame, with: keyring))
        } catch {
            return datagram(step.frame)
        }
    }
}
