import RoostControl
import RoostCore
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
            readBack(datagram) { try GossipDatagram(decoding: bytes) }
        case .send(let peer, let message):
            let bytes = FuzzFixture.encoded(.control(message))
            shell.outputBytes += bytes.count
            if FuzzFixture.decoded(bytes) == nil { fatalError("sent an undecodable message: \(message)") }
            if shell.echoes() { received(message, from: peer, now: now, into: &actions) }
        case .persist(let record): persisted(record, now: now, into: &actions)
        case .persistVote(let vote, let token):
            let read: EpochVote = readBack(vote) { try EpochVote(decoding: vote.encode()) }
            precondition(read == vote, "a vote changed by encoding: \(vote)")
            votePersisted(token, now: now, into: &actions)
        case .adopt(let record), .removed(let record), .outvoted(let record): _ = RingTable(record)
        case .identityConflict: identityUpheld(now: now, into: &actions)
        case .link, .changeAnswer, .initAnswer, .memberChanged, .datagramDropped, .forked,
            .ringRefused, .unsupportedVersion:
            break
        }
    }
}
