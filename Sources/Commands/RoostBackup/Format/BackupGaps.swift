import RoostCore

/// Data that a backup or a restore lacks.
public struct BackupGaps: Encodable, Equatable, Sendable {
    /// The addresses of users, groups and other records.
    public var accounts: Set<String>
    /// The ids of media files.
    public var files: Set<String>
    /// Whether more is lacking, of which not even the names are known.
    public var hasUnknown: Bool

    /// Creates gaps.
    public init(accounts: Set<String> = [], files: Set<String> = [], hasUnknown: Bool = false) {
        (self.accounts, self.files, self.hasUnknown) = (accounts, files, hasUnknown)
    }

    /// Whether nothing is lacking.
    public var isEmpty: Bool { self == BackupGaps() }

    /// Like `1 account and 2 files`. It names nobody.
    public var summary: String {
        let counts: [String] = [(accounts.count, "account"), (files.count, "file")].filter { $0.0 > 0 }
            .map { "\($0) \($1)\($0 == 1 ? "" : "s")" }
        return (counts + (hasUnknown ? ["unknown data"] : [])).joined(separator: " and ")
    }

    /// Adds other gaps.
    public mutating func add(_ other: BackupGaps) {
        accounts.formUnion(other.accounts)
        files.formUnion(other.files)
        hasUnknown = hasUnknown || other.hasUnknown
    }

    private enum CodingKeys: CodingKey {
        case accounts, files, hasUnknown
    }

    /// Encodes the names in their order.
    public func encode(to encoder: any Encoder) throws {
        var fields: KeyedEncodingContainer<CodingKeys> = encoder.container(keyedBy: CodingKeys.self)
        try fields.encode(accounts.sorted(), forKey: .accounts)
        try fields.encode(files.sorted(), forKey: .files)
        try fields.encode(hasUnknown, forKey: .hasUnknown)
    }

    func write(to writer: inout ByteWriter) {
        for names in [accounts, files] {
            writer.writeCount(names.count)
            for name in names.sorted() { writer.writeText(name) }
        }
        writer.write(hasUnknown)
    }

    static func read(from reader: inout ByteReader) throws -> BackupGaps {
        var lists: [Set<String>] = [[], []]
        for list in lists.indices {
            for _ in 0..<(try reader.readCount(limit: BackupIndex.bytesMax)) {
                lists[list].insert(try reader.readText(limit: PackEntry.nameBytesMax))
            }
        }
        return BackupGaps(accounts: lists[0], files: lists[1], hasUnknown: try reader.readBool())
    }
}
