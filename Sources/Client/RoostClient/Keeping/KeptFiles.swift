import GRDB
import RoostConnection
import RoostFiles

/// This device's copies of the files in its history. The nodes delete a file after some time, and a copy stays until
/// its message goes. Saving uses it, and so do the backup and other devices that ask for the file.
///
/// ```swift
/// await KeptFiles(of: client).start()
/// ```
public struct KeptFiles: Sendable {
    /// Some copies.
    public struct Share: Equatable, Sendable {
        /// Their number.
        public internal(set) var files: Int = 0
        /// The room that they take.
        public internal(set) var bytes: Int = 0
    }

    /// What this device has and lacks.
    public struct Usage: Equatable, Sendable {
        /// The most bytes that copies may take; 0 while none are made.
        public let budget: Int
        /// All copies.
        public let total: Share
        /// The copies of each conversation that has any. A forwarded file counts in both.
        public let conversations: [String: Share]
        /// How many files have no copy, although the nodes may still have them.
        public let unkept: Int
        /// How many files had left the nodes before this device got a copy.
        public let expired: Int
    }

    private let client: RoostClient

    /// The copies of a client's device.
    public init(of client: RoostClient) { self.client = client }

    /// Loads the files of all lasting messages in the background, the latest first, until the client is closed. The
    /// budget in bytes applies unless the person has set another.
    public func start(defaultBudget: Int = 4 << 30) async {
        await KeptFiles.start(client, defaultBudget)
    }

    /// Stores the person's budget in bytes. A lower one deletes nothing, and 0 makes no more copies.
    public func setBudget(_ bytes: Int) async throws(RoostClient.Failure) {
        try await KeptFiles.change(client) { try $0.setBudget(max(0, bytes)) }
    }

    /// Deletes the copies of a conversation, and does not load them again. Warn the person first: they may be the last
    /// ones. The messages stay, and later files are kept.
    public func free(_ conversation: String) async throws(RoostClient.Failure) {
        try await KeptFiles.change(client) { try $0.free(conversation) }
    }

    /// Counts the copies. It needs no network.
    public func usage() async throws(RoostClient.Failure) -> Usage { try await KeptFiles.usage(client) }

    /// How many files have found no room in the budget or on the disk since ``start(defaultBudget:)``.
    public func waitingForRoom() async -> Int { await KeptFiles.waitingForRoom(client) }

    /// How many files the last backup lacked, although this device or the nodes had them. It needs no network.
    public func lackingInBackup() async throws(RoostClient.Failure) -> Int {
        try await KeptFiles.lackingInBackup(client)
    }

    private static func start(_ client: isolated RoostClient, _ budget: Int) {
        client.files.keeper.defaultBudget = max(0, budget)
        FileKeeper.scan(client)
    }

    /// Apps ask often, and the whole state names each file of the history.
    private static func lackingInBackup(_ client: isolated RoostClient) throws(RoostClient.Failure) -> Int {
        guard client.hasRecoveryCode else { return 0 }
        let sql: String = "SELECT json_array_length(CAST(json AS TEXT), '$.unsaved') FROM setting WHERE name = ?"
        return Int(try client.read { try $0.numbers(sql, [BackupState.name]) }.first ?? 0)
    }

    private static func waitingForRoom(_ client: isolated RoostClient) -> Int { client.files.keeper.unkept.count }

    private static func change(_ client: isolated RoostClient, _ body: @Sendable (FileLedger) throws -> Void)
        throws(RoostClient.Failure)
    {
        try client.read { try body(FileLedger($0)) }
        try RoostClient.Failure.converting { try FileKeeper.sweep(client) }
        FileKeeper.scan(client)
        HistoryIntake.wake(client)
    }

    private static func usage(_ client: isolated RoostClient) throws(RoostClient.Failure) -> Usage {
        let sizes: [FileID: Int] = try RoostClient.Failure.converting { try FileKeeper.shelf(of: client).sizes() }
        func share(_ entries: [FileLedger.Entry]) -> Share {
            let kept: [Int] = Set(entries.map(\.file)).compactMap { sizes[$0] }
            return Share(files: kept.count, bytes: kept.reduce(0, +))
        }
        let entries: [FileLedger.Entry] = try client.read { try FileLedger($0).entries() }
        let lacking: Set<FileID> = Set(entries.map(\.file)).subtracting(sizes.keys)
        let expired: Int = lacking.intersection(try client.read { try FileLedger($0).expired() }).count
        return Usage(
            budget: try FileKeeper.budget(of: client), total: share(entries),
            conversations: Dictionary(grouping: entries, by: \.conversation).mapValues(share).filter { $1.files > 0 },
            unkept: lacking.count - expired, expired: expired)
    }
}
