import RoostCore

/// An edit of a profile. Values that are `nil` stay unchanged.
public struct ProfileEdit: Equatable, Sendable {
    /// The new display name.
    public var displayName: DisplayName?
    /// The new picture.
    public var avatar: AvatarID?
    /// The new audience that may find the person by e-mail address.
    public var findableByEmail: Audience?
    /// The new audience that may find the person by telephone number.
    public var findableByMobile: Audience?
    /// The new audience that may see the person's presence.
    public var presence: Audience?
    /// Whether read receipts are shared and shown.
    public var readReceipts: Bool?
    /// The new audience that may write to the person without asking.
    public var firstMessages: Audience?
    /// The new audience that may add the person to groups.
    public var groups: Audience?

    /// Makes an empty edit.
    public init() {}

    /// Whether the edit changes nothing.
    public var isEmpty: Bool { self == ProfileEdit() }

    func apply(to profile: inout Profile) {
        if let displayName { profile.displayName = displayName }
        if let avatar { profile.avatar = avatar }
        if let findableByEmail { profile.privacy.findableByEmail = findableByEmail }
        if let findableByMobile { profile.privacy.findableByMobile = findableByMobile }
        if let presence { profile.privacy.presence = presence }
        if let readReceipts { profile.privacy.readReceipts = readReceipts }
        if let firstMessages { profile.privacy.firstMessages = firstMessages }
        if let groups { profile.privacy.groups = groups }
    }
}
