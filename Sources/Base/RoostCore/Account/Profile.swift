/// A user's public profile and privacy settings.
public struct Profile: Equatable, Sendable {
    /// The display name; if empty, the user name is shown.
    public var displayName: DisplayName
    /// The id of the picture, or empty. Only clients know its meaning.
    public var avatar: AvatarID
    /// The privacy settings.
    public var privacy: Privacy

    /// Creates a profile.
    public init(displayName: DisplayName = "", avatar: AvatarID = "", privacy: Privacy = Privacy()) {
        self.displayName = displayName
        self.avatar = avatar
        self.privacy = privacy
    }
}
