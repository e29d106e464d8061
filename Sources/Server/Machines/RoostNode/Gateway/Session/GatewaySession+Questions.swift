import RoostCore
import RoostFrames
import RoostMessages
import RoostRing
import RoostSession

/// A session's questions about a stream. A majority of the owners answers them.
extension GatewaySession {
    mutating func answered(
        _ purpose: GatewayCall.Purpose, of asker: GatewayCall.Asker, _ facts: GatewayReply.StreamFacts,
        _ view: inout GatewayView, now: Instant, into output: inout [SessionAction]
    ) -> SessionNeed? {
        switch purpose {
        case .open(let key):
            machine.streamOpened(key, top: facts.top, keys: facts.keys, into: &output)
            // On a stream with earlier messages the sender was already accepted.
            if facts.top == 0, key.to.kind == .user { return .accept(key.to) }
        case .checkRead(let key, let upTo, let sender)
        where upTo > facts.top && view.restoration(of: asker.user) != nil:
            // The device may have messages that the backup lacks. Its read counts for those that the nodes know.
            let known = min(facts.top, max(facts.watermark, machine.releasedUpTo(key)))
            guard facts.sender == sender, known > 0 else { return nil }
            machine.readConfirmed(key, upTo: known, from: sender, watermark: facts.watermark, into: &output)
        case .checkRead(let key, let upTo, let sender):
            // The client claims who sent the stream. The owners know, and a receipt goes only to the real sender.
            // Between the watermark and the top, a crash has made them forget what the device has stored. They send it
            // again, and the client then repeats what the person has seen.
            if facts.sender == sender, upTo > 0, upTo <= facts.watermark {
                machine.readConfirmed(key, upTo: upTo, from: sender, watermark: facts.watermark, into: &output)
            } else if facts.sender != sender || upTo == 0 || upTo > facts.top {
                machine.readRefused(key, upTo: upTo, into: &output)
            }
        case .queryHeld(let id, let key):
            let state = ServerFrame.StreamState(
                id: id, to: key.to, stream: key.stream, heldUpTo: facts.top, deliveredUpTo: facts.deliveredUpTo,
                readUpTo: 0)
            return .ask(.queryRead(state))
        case .queryRead(var state):
            state.readUpTo = privacy.settings.sharesReads ? facts.receipt.readUpTo : 0
            state.deliveredUpTo = max(state.deliveredUpTo, facts.receipt.deliveredUpTo)
            machine.stateKnown(state, into: &output)
        case .ordered(let key):
            let upTo = max(facts.deliveredUpTo, facts.watermark)
            machine.membershipEnded(key, orderedUpTo: upTo, GatewayReply.Refusal.notAMember.text, into: &output)
        case .copyTop(let key, let batch):
            return .copy(batch, of: key, after: facts, by: asker, view, now: now)
        }
        return nil
    }

    /// Handles a question that has no answer.
    mutating func failed(
        _ purpose: GatewayCall.Purpose, _ error: ErrorFrame, isTimeout: Bool = false, now: Instant,
        into output: inout [SessionAction]
    ) -> SessionNeed? {
        switch purpose {
        case .open(let key), .ordered(let key):
            machine.streamFailed(key, error, into: &output)
        case .queryHeld(let id, let key):
            machine.queryFailed(id: id, key, error, into: &output)
        case .queryRead(let state):
            machine.queryFailed(id: state.id, .init(to: state.to, stream: state.stream), error, into: &output)
        case .checkRead(let key, let upTo, let sender):
            // The client is not waiting for an answer, so it would not notice the loss of its read. An overloaded node
            // loses it. The next one covers it: receipts are maxima.
            if isTimeout { machine.checkRead(key, upTo: upTo, from: sender, now: now, into: &output) }
        case .copyTop(let key, _):
            return .fail(key, error.text)
        }
        return nil
    }
}
