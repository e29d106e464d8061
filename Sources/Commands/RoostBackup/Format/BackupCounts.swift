import RoostCore

/// What a backup contains, or one of its entries.
public struct BackupCounts: Equatable, Sendable {
    /// Users.
    public var users = 0
    /// Groups.
    public var groups = 0
    /// Messages that wait for a device.
    public var messages = 0
    /// Media files.
    public var files = 0

    private static let countMax = 1 << 36

    mutating func add(_ other: BackupCounts) {
        users = min(users + other.users, BackupCounts.countMax)
        groups = min(groups + other.groups, BackupCounts.countMax)
        messages = min(messages + other.messages, BackupCounts.countMax)
        files = min(files + other.files, BackupCounts.countMax)
    }

    func write(to writer: inout ByteWriter) {
        for count in [users, groups, messages, files] { writer.writeCount(count) }
    }

    static func read(from reader: inout ByteReader) throws -> BackupCounts {
        BackupCounts(
            users: try reader.readCount(limit: countMax), groups: try reader.readCount(limit: countMax),
            messages: try reader.readCount(limit: countMax), files: try reader.readCount(limit: countMax))
    }
}
