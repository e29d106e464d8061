import RoostCore
import RoostFrames
import RoostMessages
import RoostRegisters
import RoostSession

/// `NOT_A_MEMBER` for messages that an owner of the group may hold. The sequencer may still place them ahead of the
/// removal. Once the removal is published, a majority knows which messages it has placed, and it places no others.
extension GatewayMachine {
    /// A stream whose sender has left the group.
    struct FormerMember: Equatable, Sendable {
        let session: GatewayToken
        let key: OutboundKey
        /// When the client is told that the outcome is unknown.
        let deadline: Instant

        init(session: GatewayToken, key: OutboundKey, now: Instant) {
            (self.session, self.key, deadline) = (session, key, now + GatewayMachine.operationDeadline)
        }
    }

    /// Reads the member list, to learn whether the removal is published.
    mutating func checkRemoval(of former: FormerMember, now: Instant, into actions: inout [ShardAction]) {
        read(former.key.to, for: .formerMember(former), now: now, into: &actions)
    }

    mutating func removalRead(
        of former: FormerMember, _ answer: RegisterAnswer, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let user = sessions.user(of: former.session) else { return }
        if case .value(let value) = answer {
            let memberships = Group(stored: value)?.members.filter { $0.address == user } ?? []
            if memberships.isEmpty { return ask(.ordered(former.key), of: former.session, now: now, into: &actions) }
            if now < former.deadline, !memberships.contains(where: \.isPresent) { return formerMembers.append(former) }
        }
        let text = "the members of the group are changing: resend the message as a retry"
        failed(former.key, session: former.session, now: now, text, into: &actions)
    }

    /// Looks again at the removals that were not published.
    mutating func tickFormerMembers(now: Instant, into actions: inout [ShardAction]) {
        for former in exchange(&formerMembers, with: []) { checkRemoval(of: former, now: now, into: &actions) }
    }
}
