import RoostControl
import RoostCore
import RoostFrameCodec
import RoostMembership
import RoostPeerCodec
import RoostRing

extension ControlMachine: FuzzedMachine {
    var entryCount: Int { members.count }

    mutating func carryOut(_ action: ControlAction, in shell: inout FuzzShell, into actions: inout [ControlAction]) {
        let now = shell.now
        switch action {
        case .sendDatagram(let datagram, _):
            let bytes = datagram.encode()
            shell.outputBytes += bytes.count
            do throws(MembershipError) {
                _ = try GossipDatagram(decoding: bytes)
            } catch {
                fatalError("sent an undecodable datagram: \(error) in \(datagram)")
            }
        case .send(let peer, let message):
            let bytes = FuzzFixture.encoded(.control(message))
            shell.outputBytes += bytes.count
            if FuzzFixture.decoded(bytes) == nil { fatalError("sent an undecodable message: \(message)") }
            if shell.echoes() { received(message, from: peer, now: now, into: &actions) }
        case .persist(let record): persisted(record, now: now, into: &actions)
        case .persistVote(let vote, let token):
            do throws(ByteReaderError) {
                let read = try EpochVote(decoding: vote.encode())
                precondition(read == vote, "a vote changed by encoding: \(vote)")
            } catch {
                fatalError("wrote an undecodable vote: \(error) in \(vote)")
            }
            votePersisted(token, now: now, into: &actions)
        case .adopt(let record), .removed(let record), .outvoted(let record): _ = RingTable(record)
        case .identityConflict: identityUpheld(now: now, into: &actions)
        case .link, .changeAnswer, .initAnswer, .memberChanged, .datagramDropped, .forked,
            .ringRefused, .unsupportedVersion:
            break
        }
    }
}
