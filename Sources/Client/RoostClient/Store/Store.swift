import Foundation
import GRDB

/// The database of one device. A transaction is on disk when it ends.
package final class Store {
    let queue: DatabaseQueue
    /// Whether the directory had a database before, and has lost it.
    let wasLost: Bool
    private var lock: DirectoryLock?

    package init(directory: URL) throws {
        let files = FileManager.default
        try files.createDirectory(
            at: directory, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
        lock = try DirectoryLock(directory)
        let file = directory.appendingPathComponent("roost.sqlite")
        let marker = directory.appendingPathComponent("created")
        wasLost = files.fileExists(atPath: marker.path) && !files.fileExists(atPath: file.path)
        // SQLite gives its other files the mode of this one.
        for url in [file, marker] { try FileHandle(fileDescriptor: try openPrivateFile(url)).close() }
        #if canImport(Darwin)
            try (directory as NSURL).setResourceValue(true, forKey: .isExcludedFromBackupKey)
        #endif
        queue = try Store.open(file, journal: "WAL")
    }

    static func open(_ file: URL, journal: String) throws -> DatabaseQueue {
        var configuration = Configuration()
        configuration.busyMode = .timeout(2)
        configuration.prepareDatabase {
            // A power failure must not undo a transaction: an acknowledged message is gone from the nodes.
            try $0.execute(
                sql: """
                    PRAGMA journal_mode = \(journal); PRAGMA synchronous = FULL; PRAGMA fullfsync = ON;
                    PRAGMA secure_delete = ON; PRAGMA temp_store = MEMORY
                    """)
        }
        do {
            let queue = try DatabaseQueue(path: file.path, configuration: configuration)
            guard try !queue.read(Schema.migrator.hasBeenSuperseded) else {
                throw RoostClient.Failure.storage(reason: "a newer app has written \(file.path): update this one")
            }
            try Schema.migrator.migrate(queue)
            return queue
        } catch DatabaseError.SQLITE_NOTADB, DatabaseError.SQLITE_CORRUPT {
            throw RoostClient.Failure.storage(reason: "\(file.path) is damaged: move it away to start as a new device")
        }
    }

    /// Runs one transaction on the history of `user`. `now` is this device's clock, in milliseconds since 1970.
    package func transaction<Value>(user: String, now: Int64, _ body: (History) throws -> Value) throws -> Value {
        try queue.write { try body(History(db: $0, user: user, now: now)) }
    }

    /// Removes the traces of deleted texts and keys from the files.
    ///
    /// `secure_delete` overwrites deleted rows. But the search index only marks words as deleted until it is merged,
    /// and the write-ahead log keeps old pages.
    package func scrub() throws {
        try transaction(user: "", now: 0) { history in
            guard try history.needsScrub else { return }
            try history.run("INSERT INTO search (search) VALUES ('optimize')")
            try history.setValue(nil, named: History.needsScrubName)
        }
        try queue.writeWithoutTransaction { _ = try $0.checkpoint(.truncate) }
    }

    /// Closes the database and releases the directory.
    package func close() throws {
        defer { lock = nil }
        try scrub()
        try queue.close()
    }
}
