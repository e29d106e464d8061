import RoostCore
import RoostMessages
import RoostRing

/// Asks the owners of a mailbox to close a gap. It takes all of them: any one may hold a missing message.
extension GatewayMachine {
    mutating func close(_ gap: Gap, now: Instant, into actions: inout [ShardAction]) {
        guard let ring, ring.restoration?.isUnderWay != true, ring.members.allSatisfy({ offers(.gaps, $0.id) }),
            !ring.owners(of: ring.slot(of: gap.user)).contains(where: { unreachable.contains($0) })
        else { return }
        call(.gap(gap), goal: .all(grace: GatewayMachine.operationDeadline), now: now, into: &actions)
    }

    /// Handles the owners' promises. If one is missing, the next look for gaps begins again.
    func promised(_ gap: Gap, _ answers: Answers, into actions: inout [ShardAction]) {
        guard answers.end == .reached, answers.accepted.count == answers.owners?.count else { return }
        sendToOwners(of: gap.user, .closeGap(.init(token: 0, gap: gap, isFinal: true)), into: &actions)
    }
}
