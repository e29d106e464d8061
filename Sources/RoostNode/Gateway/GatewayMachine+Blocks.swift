import OrderedCollections
import RoostCore
import RoostRing

/// Batches from a blocked sender. The sender gets the usual answers, but nothing is delivered.
extension GatewayMachine {
    /// An owner reports that the sender is blocked. Reads the register to verify, because an owner may be out of date.
    mutating func checkBlock(_ token: GatewayToken, now: Instant, into actions: inout [ShardAction]) {
        guard let operation = replications[token], !operation.isCheckingBlock,
            case .replicate(let batch) = operation.request.kind, let people = batch.recipient.people
        else { return }
        replications[token]?.isCheckingBlock = true
        read(people, for: .block(token), now: now, into: &actions)
    }

    /// Continues after the register was read. If there is no block, or the read failed, the owners that reported one
    /// are retried later.
    mutating func blockKnown(
        _ token: GatewayToken, _ answer: RegisterAnswer, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let index = replications.index(forKey: token) else { return }
        replications.values[index].isCheckingBlock = false
        var operation = replications.values[index]
        guard case .replicate(let batch) = operation.request.kind, let first = batch.messages.first,
            let last = batch.messages.last, let ring, let sender = batch.sender.user,
            GatewayMachine.refuses(sender, at: first.sentAt, in: answer)
        else { return }
        replications.removeValue(forKey: token)
        let fresh = newToken()
        // A new token: an owner that kept the messages meanwhile has not counted them as dropped.
        operation.request.kind = .replicate(
            .init(
                token: fresh, recipient: batch.recipient, sender: batch.sender, key: batch.key, floor: last.number,
                messages: []))
        operation.begin(again: fresh, under: ring, retryAt: now + GatewayMachine.retryInterval)
        replications[fresh] = operation
        for owner in operation.owners { actions.append(.send(owner, .request(operation.request))) }
    }

    private static func refuses(
        _ sender: UserName, at: WallTime, in answer: RegisterAnswer
    ) -> Bool {
        guard case .value(let value) = answer, let people = People(stored: value) else { return false }
        return people.refuses(sender, at: at)
    }
}
