/// The record of a file that a user has sent.
public struct BackupFile: Equatable, Sendable {
    /// Content is read and stored in pieces of this length. It is part of the format.
    public static let pieceBytes = 1 << 20

    /// The file's id. The content of a name never changes.
    public let name: String
    /// Who holds the file and for how long, in the cluster's encoding.
    public let record: [UInt8]
    /// The length of the content in bytes.
    public let length: Int

    /// Creates a record.
    public init(name: String, record: [UInt8], length: Int) {
        self.name = name
        self.record = record
        self.length = length
    }

    static func pieces(inLength length: Int) -> Int { (length + pieceBytes - 1) / pieceBytes }
}

/// A cluster's media files.
public protocol BackupFiles: Sendable {
    /// The files of a slot. An equal version means an equal record.
    func list(_ slot: Int) async throws -> [(name: String, version: UInt64)]
    /// The record of a file; `nil` if the file is gone. Throws `BackupError.unreadable` if no node can read it.
    func file(_ name: String) async throws -> BackupFile?
    /// A piece of the content, counted from 0; `nil` if the cluster has no good copy of it.
    func piece(_ index: Int, of file: BackupFile) async throws -> [UInt8]?
    /// Throws if this release cannot restore the record.
    static func check(_ file: BackupFile) throws
    /// A new record for a file that has lost its own; `nil` unless these pieces are its whole content.
    static func rebuilt(_ name: String, pieces: Int, piece: (Int) async throws -> [UInt8]) async throws -> BackupFile?
    /// Writes a file, whose content `piece` reads from the backup. Calls may overlap and repeat.
    func restore(_ file: BackupFile, piece: @escaping @Sendable (Int) async throws -> [UInt8]) async throws
}
