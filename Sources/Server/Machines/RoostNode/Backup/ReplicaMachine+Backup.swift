import RoostCore
import RoostMailbox
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore

/// An owner's side of a backup and of a restore.
extension ReplicaMachine {
    mutating func readChanges(from position: Int?, room: Int) -> ChangeJournal.Page {
        journal.read(from: position, room: room)
    }

    mutating func restore(
        _ data: RestoredData, _ request: ReplicaRequest, token: GatewayToken, from gateway: NodeID,
        into actions: inout [ShardAction]
    ) {
        let slot: Slot = request.slot
        guard let ring, ring.restoration?.stage == .filling || accounts.isArriving(data), usesBundles,
            case let packed = Set(data.page.bundles.map(\.head.whole)),
            packed.isDisjoint(with: data.merged.map(\.whole)),
            packed.union(data.merged).allSatisfy({ ring.slot(of: $0) == slot })
        else { return actions.reply(.stale(epoch: ring?.epoch ?? 0), token: token, to: gateway) }
        guard acceptsCopies else { return actions.reply(.refused(.diskFull, at: 0), token: token, to: gateway) }
        let call = CopyProgress.RestoreCall(gateway: gateway, token: token, version: request.version)
        guard copies.hasRoom(for: call, of: slot) else { return }
        var data: RestoredData = data
        // The log may have refused the mark. After a restart, an earlier `gone` would then wipe the confirmed copy.
        if accounts.isArriving(data), let key = data.merged.first?.whole.part(.home),
            let mark = accounts.register(key)?.state
        {
            data.page.items.insert(.register(key, mark), at: 0)
        }
        guard merge(data, of: slot, into: &actions) else { return actions.reply(.behind, token: token, to: gateway) }
        copies.add(call, of: slot)
        confirmRestored(slot, into: &actions)
    }

    /// Returns false if the data must come again, without bundles.
    private mutating func merge(_ data: RestoredData, of slot: Slot, into actions: inout [ShardAction]) -> Bool {
        let new: [CopyPage.Bundle] = data.page.bundles.filter {
            bundles[$0.head.whole, in: slot]?.summary.fullDigest != $0.head.summary.fullDigest
        }
        var isComplete: Bool = take(new, of: slot, into: &actions)
        _ = merge(data.page, of: slot, into: &actions)
        for run in data.runs {
            guard let sender = run.stream.sender else { continue }
            let index: Int = enter(run.user, of: slot)
            let missing = MissingRun(
                user: run.user, sender: sender, key: run.stream.key, from: 1, upTo: .highest,
                count: run.stream.messages.count)
            let messages: [GatewayReply.Fetched.Message] = accounts[index].date(arriving: run.stream.messages)
            if !merge(messages, of: missing, slot: slot, into: &actions) { isComplete = false }
            deletions.noteFullyAcked(&accounts[index])
        }
        return isComplete
    }

    /// Answers the calls of a slot if the log has everything. Their gateways repeat those that get no answer.
    mutating func confirmRestored(_ slot: Slot, into actions: inout [ShardAction]) {
        for call in copies.takeLoggedCalls(of: slot) where !log.isStalled && isCurrent(call.version, of: slot) {
            actions.reply(.confirmed, token: call.token, to: call.gateway)
        }
    }
}
