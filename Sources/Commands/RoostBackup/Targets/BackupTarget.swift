/// The place of a cluster's backups: files without folders. The description is its path or URL.
public protocol BackupTarget: Sendable, CustomStringConvertible {
    /// Whether the lock was left by a run that did not end.
    var followsKilledRun: Bool { get async }

    /// The lengths of the files, by name.
    func list() async throws -> [String: Int]
    /// The length of a file; `nil` if it is missing.
    func length(of name: String) async throws -> Int?
    /// A part of a file; `nil` if the file is missing. Bytes that the disk has lost are left out.
    func read(_ name: String, _ range: Range<Int>) async throws -> [UInt8]?
    /// Stores a file for good. It appears whole or not at all.
    func write(_ name: String, _ bytes: [UInt8]) async throws
    /// Deletes a file. It may be missing.
    func delete(_ name: String) async throws
    /// Makes this process the only writer, or confirms that it still is.
    func lock() async throws
    /// Confirms the lock if this process has taken it. A writer calls it at least every few minutes.
    func renewLock() async throws
    /// Lets others write again.
    func unlock() async throws
}

/// The two sets of files in one place. Each has its own lock and its own listing. The raw value begins their names.
public enum TargetPart: String, Sendable {
    /// Indexes and packs.
    case backup
    /// What `roost backup --follow` writes.
    case changes

    /// The names of locks begin with this.
    var lockPrefix: String { "\(rawValue).lock" }
}

extension BackupTarget {
    /// Looks it up in the listing.
    public func length(of name: String) async throws -> Int? { try await list()[name] }

    /// A lock that cannot run out needs nothing.
    public func renewLock() async throws {}

    /// Deletes indexes before packs, the oldest first, so that an interruption leaves no backup without its packs.
    func delete(_ names: [FileName]) async throws {
        func rank(_ name: FileName) -> (Int, Int, Int) {
            (name.pack == nil ? 0 : 1, name.number, name.role == .spare ? 0 : 1)
        }
        for name in names.sorted(by: { rank($0) < rank($1) }) { try await delete("\(name)") }
    }
}
