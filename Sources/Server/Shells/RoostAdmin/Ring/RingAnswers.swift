import RoostControl
import RoostCore
import RoostRing

/// The answer of `POST /admin/v1/ring/change`: the change is decided.
struct RingChangedAnswer: Encodable {
    /// The epoch of the new ring.
    var epoch: Epoch
}

/// The answer of `POST /admin/v1/ring/plan`.
struct RingPlanAnswer: Encodable {
    /// The number of a node's slots before and after the change.
    struct Share: Encodable {
        var node: String
        var before: Int
        var after: Int
    }

    var epoch: Epoch
    var shares: [Share]
    var replicasToMove: Int
    var bytesToMove: Int
    var mediaBytesToMove: Int
    var warnings: [String]

    /// Creates the answer for a plan.
    /// - Parameters:
    ///   - plan: what the change would do.
    ///   - bytesPerCopy: the approximate size of one copy of a slot, without media.
    ///   - mediaBytesPerCopy: the approximate size of the media of one slot.
    init(_ plan: ChangePlan, bytesPerCopy: Int, mediaBytesPerCopy: Int) {
        epoch = plan.epoch
        shares = plan.shares.map { Share(node: $0.name, before: $0.before, after: $0.after) }
        replicasToMove = plan.replicasToMove
        bytesToMove = plan.replicasToMove * bytesPerCopy
        mediaBytesToMove = plan.replicasToMove * mediaBytesPerCopy
        warnings = plan.warnings.map(RingPlanAnswer.text)
    }

    private static func text(_ warning: ChangePlan.Warning) -> String {
        switch warning {
        case .sharedZone(let slots): "\(slots) slots would have two owners in the same zone"
        case .fewerIslands(let count):
            "islands that lack members or zones would become part of others, and their number would fall to \(count)."
                + " Afterwards `roost rebalance islands` can divide the ring anew"
        case .fewCopies(1): "there would be only one copy of all data: a lost disk would lose messages"
        case .fewCopies(let copies):
            "there would be only \(copies) copies of all data: the failure of one node would stop slots"
        case .lossAccepted(let slots, let empty, let lost):
            "\(slots) slots have lost the majority of their owners with \(lost.joined(separator: ", ")). Accounts and messages"
                + " confirmed as `sent` that were only on these nodes will be lost"
                + (empty > 0 ? "; \(empty) of the slots have no copy left and start empty" : "")
        case .rescue(let lost, let deciders):
            "\(lost.joined(separator: ", ")) were a majority of the voters, so \(deciders.joined(separator: ", ")) will decide"
                + " alone. Make sure that the lost nodes are stopped, and never start them again with their old data:"
                + " everything that they acknowledge from now on will be lost"
        case .noMajority(let slots, let dead):
            "\(slots) slots have no majority without \(dead.joined(separator: ", ")). They cannot move until you accept"
                + " the loss of the data that only these nodes had"
        }
    }
}

/// The answer of `GET /admin/v1/ring/progress`.
struct RingProgressAnswer: Encodable {
    /// A member's part in the move.
    struct Node: Encodable {
        var node: String
        var standing: String
        var arriving: Int
        var bytesPulled: Int
        var slotsQuarantined: Int
    }

    var epoch: Epoch
    var planned: Int
    var left: Int
    var moving: Int
    var isPaused: Bool
    var bytesPerSecondMax: UInt64
    var nodes: [Node]

    init(_ record: EpochRecord, statuses: [NodeStatus]) {
        epoch = record.number
        planned = Int(record.handoff.planned)
        left = record.isAtRest ? 0 : record.movesLeft
        moving = record.slots.count { !$0.next.isEmpty }
        isPaused = record.handoff.isPaused
        bytesPerSecondMax = record.handoff.bytesPerSecondMax
        var arriving: [UInt16: Int] = [:]
        for entry in record.slots {
            for next in entry.next where !entry.owners.contains(next) { arriving[next, default: 0] += 1 }
        }
        nodes = record.members.enumerated().map { place, member in
            let status = statuses.first { $0.id == member.id }
            return Node(
                node: member.name, standing: "\(member.standing)", arriving: arriving[UInt16(place)] ?? 0,
                bytesPulled: status?.bytesPulled ?? 0, slotsQuarantined: status?.slotsQuarantined ?? 0)
        }.sorted { $0.node < $1.node }
    }
}

/// The answer of `GET /admin/v1/safe-to-stop`.
struct SafeToStopAnswer: Encodable {
    var node: String
    var safe: Bool
    var reason: String
}
