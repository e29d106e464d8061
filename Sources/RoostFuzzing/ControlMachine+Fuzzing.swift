import RoostCore
import RoostMembership
import RoostNode
import RoostRing
import RoostWire

extension ControlMachine: FuzzedMachine {
    func report() { _ = members }

    mutating func carryOut(_ action: ControlAction, now: Instant, into actions: inout [ControlAction]) {
        switch action {
        case .sendDatagram(let datagram, _):
            do throws(MembershipError) {
                _ = try GossipDatagram(decoding: datagram.encode())
            } catch {
                preconditionFailure("sent an undecodable datagram: \(error) in \(datagram)")
            }
        case .send(_, let message):
            var writer = ByteWriter()
            PeerFrame.write(.control(message), to: &writer)
            precondition(
                FuzzFixture.decoded(writer.bytes[PeerFrame.lengthBytes...]) != nil,
                "sent an undecodable message: \(message)")
        case .persist(let record): persisted(record, now: now, into: &actions)
        case .persistVote(let vote, let token):
            do throws(ByteReaderError) {
                let read = try EpochVote(decoding: vote.encode())
                precondition(read == vote, "a vote changed by encoding: \(vote)")
            } catch {
                preconditionFailure("wrote an undecodable vote: \(error) in \(vote)")
            }
            votePersisted(token, now: now, into: &actions)
        case .adopt(let record), .removed(let record), .outvoted(let record): _ = RingTable(record)
        case .link, .changeAnswer, .initAnswer, .memberChanged, .identityConflict, .datagramDropped, .forked,
            .ringRefused, .unsupportedVersion:
            break
        }
    }
}
