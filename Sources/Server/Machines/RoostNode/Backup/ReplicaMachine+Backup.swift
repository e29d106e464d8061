import RoostCore
import RoostMailbox
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore

/// An owner's side of a backup and of a restore.
extension ReplicaMachine {
    /// A part of a restore that is confirmed when the log has all copies of its slot.
    struct RestoreCall: Equatable, Sendable {
        /// For each slot. A call beyond the limit comes again.
        fileprivate static let countMax: Int = 64

        fileprivate let gateway: NodeID
        fileprivate let token: GatewayToken
        fileprivate let version: SlotVersion
    }

    /// Lists accounts without a read of the log.
    mutating func listing(of slot: Slot, after whole: Address?) -> AccountListing {
        let (accounts, isAll): ([Listed], Bool) = list(slot, after: whole.map(CopyCursor.init(afterAllOf:)))
        let listed: [AccountListing.Entry] = accounts.map { account in
            let held: Int = indices(of: account.whole).reduce(0) { $0 + entries.values[$1].mailbox.heldBytes }
            return AccountListing.Entry(
                whole: account.whole, digest: account.digest,
                messageBytes: account.row?.summary.messageBytes ?? UInt32(clamping: held))
        }
        return AccountListing(entries: listed, isLast: isAll)
    }

    mutating func restore(
        _ data: RestoredData, _ request: ReplicaRequest, token: GatewayToken, from gateway: NodeID,
        into actions: inout [ShardAction]
    ) {
        let slot: Slot = request.slot
        guard let ring, ring.restoration?.stage == .filling || isArriving(data), usesBundles,
            case let packed = Set(data.page.bundles.map(\.head.whole)),
            packed.isDisjoint(with: data.merged.map(\.whole)),
            packed.union(data.merged).allSatisfy({ ring.slot(of: $0) == slot })
        else { return reply(.stale(epoch: ring?.epoch ?? 0), token: token, to: gateway, into: &actions) }
        guard acceptsCopies else { return reply(.refused(.diskFull, at: 0), token: token, to: gateway, into: &actions) }
        let call = RestoreCall(gateway: gateway, token: token, version: request.version)
        let open: [RestoreCall] = restoreCalls[slot] ?? []
        guard !open.contains(call), open.count < RestoreCall.countMax else { return }
        var data: RestoredData = data
        // The log may have refused the mark. After a restart, an earlier `gone` would then wipe the confirmed copy.
        if isArriving(data), let key = data.merged.first?.whole.part(HomeMark.part), let mark = registers[key]?.state {
            data.page.items.insert(.register(key, mark), at: 0)
        }
        guard merge(data, of: slot, into: &actions) else {
            return reply(.behind, token: token, to: gateway, into: &actions)
        }
        restoreCalls[slot] = open + [call]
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
            if !merge(run.stream.messages, of: missing, slot: slot, into: &actions) { isComplete = false }
            noteFullyAcked(at: index)
        }
        return isComplete
    }

    /// Answers the calls of a slot if the log has everything. Their gateways repeat those that get no answer.
    mutating func confirmRestored(_ slot: Slot, into actions: inout [ShardAction]) {
        guard copying[slot] == nil, let calls = restoreCalls.removeValue(forKey: slot) else { return }
        for call in calls where !isStalled && isCurrent(call.version, of: slot) {
            reply(.confirmed, token: call.token, to: call.gateway, into: &actions)
        }
    }
}
