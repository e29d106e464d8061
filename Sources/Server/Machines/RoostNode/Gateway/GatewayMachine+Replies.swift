import RoostConsensus
import RoostCore
import RoostFrames
import RoostMessages
import RoostSession

extension GatewayMachine {
    /// Handles what an owner says to a session, or to a read or a change of a register.
    mutating func replied(_ reply: GatewayReply, from peer: NodeID, now: Instant, into actions: inout [ShardAction]) {
        let token = reply.token
        switch reply.kind {
        case .stale(let epoch):
            stale(token, by: peer, epoch: epoch, now: now)
        case .requested(let slot, let sender, let group):
            requested(token, slot: slot, by: sender, group: group, owner: peer, into: &actions)
        case .subscribed(let backlog):
            subscribed(token, by: peer, backlog, now: now, into: &actions)
        case .superseded(let number):
            superseded(token, by: peer, sessionNumber: number, now: now, into: &actions)
        case .deviceRemoved:
            step(token, now: now, into: &actions) { machine, output in
                machine.expel(
                    .deviceRemoved, .init(.deviceRemoved, "this device was removed from the account: log in again"),
                    into: &output)
            }
        case .tokenChanged:
            tokenChanged(token, now: now, into: &actions)
        case .devicesChanged(let count):
            devicesChanged(token, count: count)
        case .keysChanged(let length): keysChanged(token, length: length)
        case .accountDisabled:
            step(token, now: now, into: &actions) { machine, output in
                machine.expel(.accountDisabled, .init(.accountDisabled, GatewayMachine.disabledText), into: &output)
            }
        case .push(let push):
            pushed(token, push, by: peer, now: now, into: &actions)
        case .announce(let slot, let key, let sender, let number, let watermark):
            announced(
                token, slot: slot, key: key, sender: sender, number: number, watermark: watermark, by: peer, now: now,
                into: &actions)
        case .receipt(let slot, let receipt):
            receiptReported(token, slot: slot, receipt, by: peer, now: now, into: &actions)
        case .seen(let slot, let key, let sender, let upTo):
            seenElsewhere(
                token, slot: slot, key, sender: sender, upTo: upTo, by: peer, now: now, into: &actions)
        case .settingsChanged(let sharesReads, let isOpen):
            settingsHinted(token, .init(sharesReads: sharesReads, isOpen: isOpen), now: now, into: &actions)
        case .registerRead(let promised, let accepted, let value):
            registerRead(
                token, by: peer, promised: promised, accepted: accepted, value: value, now: now, into: &actions)
        case .registerPromised(let ballot, let accepted, let value):
            roundAnswered(token, now: now, into: &actions) { proposer, output in
                proposer.promised(by: peer, ballot: ballot, accepted: accepted, value: value, into: &output)
            }
        case .registerAccepted(let ballot):
            roundAnswered(token, now: now, into: &actions) { proposer, output in
                proposer.accepted(by: peer, ballot: ballot, into: &output)
            }
        case .registerConflict(let ballot, let promised):
            roundAnswered(token, now: now, into: &actions) { proposer, output in
                proposer.conflicted(with: promised, ballot: ballot, now: now, into: &output)
            }
        case .replicated, .replicatedNewStream, .refused, .facts, .readers, .unread, .requests, .erased, .fetched,
            .page, .accounts, .elsewhere,
            .compared, .confirmed, .collected, .behind, .finished, .fanOutStored, .accountsChecked:
            // These answer other parts of the shard.
            break
        }
    }
}
