import RoostCore
import RoostMessages

/// The steps of erasing a conversation. Each step needs a majority of owners. The first ones ask how far the streams
/// go, the others erase everything up to there. Repeating a step changes nothing, so unanswered steps are simply
/// retried.
package struct Erasing: Sendable {
    /// Which mailbox the step is about, and what it does.
    enum Step: Sendable {
        /// Ask for the positions of the user's streams in the other person's mailbox.
        case lookingAtOther
        /// Ask for the positions of the other person's streams in the user's mailbox.
        case lookingAtOwn
        /// Erase the user's messages from the other person's mailbox, and the receipts for the other person's own
        /// messages.
        case erasingOther
        /// The same in the user's mailbox.
        case erasingOwn
    }

    let user: Address
    let other: Address
    /// Whether to erase only the messages that wait for the user, because the user wants nothing from the other person.
    let isOneSided: Bool
    var step: Step
    /// The positions of the user's streams to the other person.
    var outbound: [StreamPlace] = []
    /// The positions of the other person's streams to the user.
    var inbound: [StreamPlace] = []

    init(user: Address, other: Address, isOneSided: Bool = false) {
        self.user = user
        self.other = other
        self.isOneSided = isOneSided
        step = isOneSided ? .lookingAtOwn : .lookingAtOther
    }

    /// The request for this step.
    func request(token: GatewayToken) -> ReplicaRequest.Erase {
        switch step {
        case .lookingAtOther: .init(token: token, user: other, other: user, inbound: [], own: [])
        case .lookingAtOwn: .init(token: token, user: user, other: other, inbound: [], own: [])
        case .erasingOther: .init(token: token, user: other, other: user, inbound: outbound, own: inbound)
        case .erasingOwn: .init(token: token, user: user, other: other, inbound: inbound, own: outbound)
        }
    }

    /// The step after this one, given the answers; `nil` after the last.
    func next(after places: [StreamPlace]) -> Erasing? {
        var next = self
        switch step {
        case .lookingAtOther:
            next.outbound = places
            next.step = .lookingAtOwn
        case .lookingAtOwn:
            next.inbound = places
            next.step = isOneSided ? .erasingOwn : .erasingOther
        case .erasingOther: next.step = .erasingOwn
        case .erasingOwn: return nil
        }
        return next
    }
}
