import RoostCore
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore

/// Batches from a blocked sender. The sender gets the usual answers, but nothing is delivered.
extension GatewayMachine {
    /// An owner reports that the sender is blocked. Reads the register to verify, because an owner may be out of date.
    mutating func checkBlock(_ id: CallID, now: Instant, into actions: inout [ShardAction]) {
        guard case .batch(let batch) = calls.caller(of: id), let people = batch.request.recipient.people,
            blockChecks.insert(id).inserted
        else { return }
        read(people, for: .block(id), now: now, into: &actions)
    }

    /// Continues after the register was read. If there is no block, or the read failed, the owners that reported one
    /// are retried later.
    mutating func blockKnown(_ id: CallID, _ answer: RegisterAnswer, now: Instant, into actions: inout [ShardAction]) {
        blockChecks.remove(id)
        guard case .batch(var batch) = calls.caller(of: id), case .value(let value) = answer,
            let first = batch.request.messages.first, let last = batch.request.messages.last,
            let sender = batch.request.sender.user, People(stored: value)?.refuses(sender, at: first.sentAt) == true
        else { return }
        if let run = NumberRuns.Run(from: first.number, upTo: last.number),
            let loss = ReplicaMachine.LossReport(
                withholding: NumberRuns([run]), batch.request.key, from: batch.request.sender,
                to: batch.request.recipient)
        {
            report(loss, into: &actions)
        }
        // A new call: an owner that kept the messages meanwhile has not counted them as dropped.
        calls.cancel(id)
        (batch.request.floor, batch.request.messages) = (last.number, [])
        call(.batch(batch), timeout: batch.deadline.since(now), now: now, into: &actions)
    }
}
