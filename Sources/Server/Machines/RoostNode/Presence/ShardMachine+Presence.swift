import RoostCore
import RoostMessages
import RoostRing

extension ShardMachine {
    /// Passes a message about presence or typing to the part that it concerns.
    mutating func route(_ message: PresenceMessage, from peer: NodeID, now: Instant, into actions: inout [ShardAction])
    {
        switch message {
        case .want, .report, .watch, .askVisibility, .seen:
            gateway.lend { _, view in
                presence.received(message, from: peer, &view, replica: &replica, now: now, into: &actions)
            }
        case .handed(_, let report, let source):
            if peer == node { gateway.showPresence(report, source: source, now: now, into: &actions) }
        case .visibility(_, let user, let rule, let permissions):
            gateway.visibilityKnown(of: user, rule: rule, permissions, now: now, into: &actions)
        case .sessionAudit(_, let audited):
            // The owner is told to forget the sessions that are over.
            for one in audited where regions.world?.contains(one.slot) == true {
                _ = gateway.isKnown(one.session, slot: one.slot, owner: peer, into: &actions)
            }
        case .typing(let slot, let version, let notice):
            guard let age = presence.age(of: notice, in: message, from: peer, now: now, into: &actions),
                presence.isServed(slot, version)
            else { return }
            guard presence.isAtHome(notice.to, in: slot, &replica) else {
                return gateway.forward(notice, age: age, from: peer, now: now, into: &actions)
            }
            replica.apply(notice, age: age, now: now, into: &actions)
            guard notice.to.isGroup else { return }
            presence.forwardGroupTypings(gateway.currentView, replica: &replica, now: now, into: &actions)
        case .typingFor(let token, let slot, let notice):
            guard let age = presence.age(of: notice, in: message, from: peer, now: now, into: &actions),
                regions.world?.contains(slot) == true
            else { return }
            gateway.typed(token, slot: slot, notice, age: age, by: peer, into: &actions)
        case .clockRequest:
            // `peerSent` has answered it.
            break
        case .clockReply(_, let asked, let answered, _):
            for held in presence.clockAnswered(answered, by: peer, asked: asked) {
                route(held, from: peer, now: now, into: &actions)
            }
        }
    }
}
