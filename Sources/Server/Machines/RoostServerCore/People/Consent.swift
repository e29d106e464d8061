import RoostCore

/// A sender's relation to the owner of a mailbox.
public enum SenderRelation: Equatable, Sendable {
    /// On the owner's contact list.
    case contact
    /// The owner has accepted the sender's request or has written to the sender. Groups and the owner also have this
    /// relation.
    case accepted
    /// Unknown to the owner, who accepts messages from strangers.
    case stranger
    /// Not allowed to write first: the sender's messages wait as a request.
    case asking
    /// Blocked.
    case blocked
}

/// Who can write to the owner of a mailbox: the owner's lists and settings, as far as a replica knows them.
public struct Consent: Equatable, Sendable {
    /// The owner; `nil` until the account or the lists are known.
    public var owner: UserName?
    /// The owner's lists.
    public var people = People()
    /// Who can write to the owner without a request.
    public var firstMessages = Audience.everyone

    /// Creates the consent of an unknown owner: everybody can write.
    public init() {}

    /// Whether everybody can write, so that no sender needs a lookup.
    public var isOpen: Bool {
        firstMessages == .everyone && people.refusesNobody
    }

    /// A sender's relation to the owner. The result does not depend on the time.
    public func standing(of sender: Address) -> SenderRelation {
        guard let name = sender.user, name != owner else { return .accepted }
        if people.has(name, on: .blocked) { return .blocked }
        if people.accepted.time(of: name) != nil { return .accepted }
        guard people.belongs(name, to: firstMessages) else { return .asking }
        return people.has(name, on: .contacts) ? .contact : .stranger
    }

    /// Whether a sender's messages are kept from the owner's devices: they wait as a request, or the sender is blocked.
    public func holdsBack(_ sender: Address) -> Bool {
        guard !isOpen else { return false }
        switch standing(of: sender) {
        case .asking, .blocked: return true
        case .contact, .accepted, .stranger: return false
        }
    }

    /// Whether a message that the sender wrote at this time (in milliseconds since 1970) is dropped: the sender is
    /// blocked, or a declined request still has effect.
    public func refuses(_ sender: Address, at: WallTime) -> Bool {
        guard !isOpen, let name = sender.user, name != owner else { return false }
        return people.refuses(name, at: at)
    }
}
