/// Who can see something of a user.
public enum Audience: UInt8, CaseIterable, Sendable {
    /// Everybody with an account.
    case everyone = 0
    /// The user's contacts.
    case contacts = 1
    /// Nobody.
    case nobody = 2
}

/// A user's privacy settings.
public struct Privacy: Equatable, Sendable {
    /// Who can find the user by e-mail address.
    public var findableByEmail: Audience
    /// Who can find the user by mobile number.
    public var findableByMobile: Audience
    /// Who can see whether the user is online and when they were last seen.
    public var presence: Audience
    /// Whether others learn what the user has read.
    public var readReceipts: Bool
    /// Who can write to the user first. Messages of others wait as a request.
    public var firstMessages: Audience
    /// Who can add the user to groups. Others send an invitation.
    public var groups: Audience

    /// Creates settings; the defaults are those of a new account. People expect to be found by their mobile number, but
    /// not by strangers who know their e-mail address.
    public init(
        findableByEmail: Audience = .contacts, findableByMobile: Audience = .everyone, presence: Audience = .everyone,
        readReceipts: Bool = true, firstMessages: Audience = .everyone, groups: Audience = .everyone
    ) {
        self.findableByEmail = findableByEmail
        self.findableByMobile = findableByMobile
        self.presence = presence
        self.readReceipts = readReceipts
        self.firstMessages = firstMessages
        self.groups = groups
    }

    /// Who can find the user by a handle of this kind.
    public func audience(of kind: Handle.Kind) -> Audience {
        switch kind {
        case .email: findableByEmail
        case .mobile: findableByMobile
        }
    }
}
