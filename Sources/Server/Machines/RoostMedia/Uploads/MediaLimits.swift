/// Limits for media. Each node applies its own settings, so all nodes of a cluster should have the same.
public struct MediaLimits: Equatable, Sendable {
    /// The longest file, in bytes.
    public var fileBytes: Int
    /// The unfinished uploads that an account can have at once.
    public var uploads: Int
    /// The bytes that an account can upload in 24 hours.
    public var bytesPerDay: Int
    /// How long a file is kept at most, in days.
    public var days: Int
    /// The bytes that the backups of one account's chats can keep for longer.
    public var backupBytes: Int = 1 << 30

    /// Creates limits; the defaults are those of the settings.
    public init(fileBytes: Int = 100 << 20, uploads: Int = 4, bytesPerDay: Int = 2 << 30, days: Int = 30) {
        self.fileBytes = fileBytes
        self.uploads = uploads
        self.bytesPerDay = bytesPerDay
        self.days = days
    }
}
