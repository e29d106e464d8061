import RoostControl
import RoostCore
import RoostMessages
import RoostRegionLinks
import RoostRing

/// Runs frames of a link between regions. Each goes to both ends of a link, before and after their hellos.
enum RegionInput {
    private struct Moment: Sendable {
        let machine: RegionLinkMachine
        let connection: RegionConnectionID
        let frame: RegionFrame
    }

    /// Stands before each frame. No frame of a peer link begins with it.
    static let mark: UInt8 = 0xE7
    private static let moments: [Moment] = record()

    static var seeds: [FrameSequence] {
        (moments.map(\.frame) + [.refusal(.unlinked)]).map { FrameSequence([[mark] + encoded($0)]) }
    }

    static func run(_ sequence: FrameSequence) throws -> Bool {
        let frames: [RegionFrame] = try sequence.steps.map { try decoded(Array($0.frame.dropFirst())) }
        for moment in moments {
            var (machine, actions): (RegionLinkMachine, [RegionAction]) = (moment.machine, [])
            for frame in frames + [moment.frame] {
                machine.received(frame, on: moment.connection, now: machine.nextDeadline, into: &actions)
                machine.timerFired(now: machine.nextDeadline, into: &actions)
                _ = machine.states
            }
            for case .write(_, let frame) in actions { readBack(frame) { try decoded(encoded(frame)) } }
        }
        return true
    }

    /// Links two regions of one node each, and sends a group message.
    private static func record() -> [Moment] {
        var (pending, unused): ([RegionAction], [RegionAction]) = ([], [])
        var ends: [RegionLinkMachine] = [machine(1, into: &pending), machine(2, into: &unused)]
        guard case .dial(let outgoing, _)? = pending.first else { fatalError("the first region does not dial") }
        let connections: [RegionConnectionID] = [outgoing, ends[1].accepted()]
        ends[0].connected(outgoing, into: &pending)
        var (moments, outbox): ([Moment], RegionOutbox) = ([], RegionOutbox())
        while !pending.isEmpty {
            switch pending.removeFirst() {
            case .write(let connection, let frame):
                let end: Int = connection == outgoing ? 1 : 0
                moments.append(Moment(machine: ends[end], connection: connections[end], frame: frame))
                ends[end].received(frame, on: connections[end], now: .zero, into: &pending)
            case .tell(let event):
                outbox.note(event)
                outbox.send(fanOut, to: id(2), in: id(2))
                for batch in outbox.take() { ends[0].send(batch, into: &pending) }
            default: break
            }
        }
        return moments
    }

    private static var fanOut: PeerMessage {
        guard let user = Address("p0") else { fatalError("p0 is no address") }
        let recipient = FanOut.Recipient(slot: Slot(0), version: 1, member: user, since: 1, floor: 0)
        return .fanOut(
            FanOut(token: 1, group: user, messages: [.init(number: 1, sentAt: 1, body: [1])], recipients: [recipient]))
    }

    private static func id(_ number: UInt64) -> UniqueID { UniqueID(high: number, low: number) }

    private static func machine(_ number: UInt64, into actions: inout [RegionAction]) -> RegionLinkMachine {
        guard let slots = SlotCount(8) else { fatalError("a ring cannot have 8 slots") }
        let regions: [Region] = [1, 2].map { Region(id: id($0), name: "r\($0)", slotCount: slots, seeds: ["a:\($0)"]) }
        let member = Member(id: id(number), name: "n", zone: "", address: "a:\(number)", clientAddress: "a:9")
        var machine = RegionLinkMachine(node: member.id, boot: 1, address: member.address, offer: VersionOffer())
        do {
            let ring = try EpochRecord.first(
                clusterID: id(number), members: [member], slotCount: slots, regions: regions)
            machine.ringAdopted(ring, now: .zero, into: &actions)
        } catch {
            fatalError("the ring of a region is invalid: \(error)")
        }
        return machine
    }

    private static func encoded(_ frame: RegionFrame) -> [UInt8] {
        var writer = ByteWriter()
        frame.write(to: &writer)
        return writer.bytes
    }

    private static func decoded(_ bytes: [UInt8]) throws -> RegionFrame {
        try RegionFrame.read(bytes, in: bytes.indices)
    }
}
