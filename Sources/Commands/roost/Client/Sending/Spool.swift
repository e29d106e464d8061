import Foundation
import RoostClient
import RoostConnection

/// The folder in which each `roost send` leaves its text and the copies of its files. Any number of processes write
/// here. The one that has the device's keys takes the entries.
struct Spool: Sendable {
    struct Full: Error, CustomStringConvertible {
        let count: Int

        var description: String { "\(count) messages wait on this device already" }
    }

    let url: URL

    private static let entriesMax = 10_000

    init(in directory: URL) {
        url = directory.appending(path: "spool")
    }

    subscript(name: String) -> SpoolEntry { SpoolEntry(url: url.appending(path: name)) }

    /// The complete entries, oldest first. Those that are being made or deleted begin with a dot.
    func names() throws -> [String] { try allNames().filter { !$0.hasPrefix(".") }.sorted() }

    /// Writes an entry and syncs it. Its sender counts as waiting as long as the lock lives.
    func add(
        _ batch: Batch, files: [[UInt8]], isForPerson: Bool
    ) throws -> (entry: SpoolEntry, lock: FileLock) {
        let new = self[".new-\(UUID().uuidString)"]
        let directory = url.deletingLastPathComponent()
        for folder in [directory, url, new.url] {
            try FileManager.default.createDirectory(
                at: folder, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
        }
        do {
            // A process that can write here can write in the user's name.
            guard chmod(directory.path, 0o700) == 0 else { throw ChatFailure(system: "use", directory) }
            let lock = try new.write(batch, files: files, isForPerson: isForPerson)
            let waiting = try names()
            guard waiting.count < Spool.entriesMax else { throw Full(count: waiting.count) }
            let number = waiting.last.flatMap { UInt64($0.prefix { $0 != "-" }) } ?? 0
            let digits = String(number + 1)
            let entry = self[String(repeating: "0", count: 20 - digits.count) + "\(digits)-\(UUID().uuidString)"]
            guard rename(new.url.path, entry.url.path) == 0 else { throw ChatFailure(system: "write", entry.url) }
            do {
                for folder in [url, directory] { try FileCopy.sync(folder: folder.path) }
            } catch {
                // Another process may be sending the entry already, so this is no failure of the message.
                Output.warning("a power failure may lose the message until it is sent: \(error)")
            }
            return (entry, lock)
        } catch {
            try new.remove()
            throw error
        }
    }

    func hasOpenEntry(for recipient: String) throws -> Bool {
        try names().map { self[$0] }.contains { (entry: SpoolEntry) -> Bool in
            do {
                return try entry.end() == nil && entry.batch().recipient == recipient
            } catch {
                return false  // It is gone, or the worker will fail it.
            }
        }
    }

    /// Deletes what killed processes have left half made or half deleted.
    func tidy() throws {
        for name in try allNames() where name.hasPrefix(".") {
            // A new entry has no lock for a moment.
            guard Spool.age(of: self[name].url) > 60 else { continue }
            if self[name].sender != .waiting { try self[name].remove() }
        }
    }

    /// The seconds since a change; 0 if the entry cannot be read, as when another process is moving it away.
    static func age(of url: URL) -> TimeInterval {
        do {
            return try -Date(modificationOf: url.path).timeIntervalSinceNow
        } catch {
            return 0
        }
    }

    private func allNames() throws -> [String] {
        guard FileManager.default.fileExists(atPath: url.path) else { return [] }
        return try FileManager.default.contentsOfDirectory(atPath: url.path)
    }
}
