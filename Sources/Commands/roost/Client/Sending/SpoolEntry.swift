import Foundation
import RoostClient
import RoostConnection

/// The folder of one `roost send`: `batch`, perhaps `person`, the copies `0`, `1` …, and the answers `delay` and `end`.
struct SpoolEntry: Sendable {
    enum Sender {
        case waiting
        /// It has run out of time, or was killed.
        case gone
        /// It has removed the entry.
        case done
    }

    /// Everything is sent, unless there is a failure.
    struct End: Codable {
        let failure: String?
        var messages: [RoostClient.Message.ID]?
    }

    let url: URL

    var name: String { url.lastPathComponent }
    var exists: Bool { FileManager.default.fileExists(atPath: url.path) }
    /// The seconds since it was written.
    var age: TimeInterval { Spool.age(of: batchFile) }
    private var batchFile: URL { url.appending(path: "batch") }
    private var personFile: URL { url.appending(path: "person") }
    /// Whether the recipient was written with `@`.
    var isForPerson: Bool { FileManager.default.fileExists(atPath: personFile.path) }

    var sender: Sender {
        if FileLock.isTaken(batchFile) { return .waiting }
        // A sender removes its entry before it lets the lock go.
        return exists ? .gone : .done
    }

    func copies(of batch: Batch) -> [URL] { batch.files.indices.map { url.appending(path: "\($0)") } }

    func write(_ batch: Batch, files: [[UInt8]], isForPerson: Bool) throws -> FileLock {
        let lock = try FileLock(batchFile)
        try lock.take()
        for (file, copy) in zip(files, copies(of: batch)) {
            try FileCopy.make(of: file, at: copy.path, removingMetadata: batch.removesMetadata)
        }
        if isForPerson { try Data().writeAndSync(to: personFile) }
        // Release 0.7 would ignore the link, and send a reaction as a text. It refuses a list.
        try (batch.link == nil ? JSONEncoder().encode(batch) : JSONEncoder().encode([batch])).writeAndSync(
            to: batchFile)
        try FileCopy.sync(folder: url.path)
        return lock
    }

    func batch() throws -> Batch {
        let json: Data = try Data(contentsOf: batchFile)
        let isList: Bool = json.first == UInt8(ascii: "[")
        return try JSONDecoder().decode(Batch.self, from: isList ? json.dropFirst().dropLast() : json)
    }

    // MARK: Answers

    /// Why it is not sent yet; `nil` if no process has looked at it. A worker sets it before a client gets the entry.
    var delay: String? {
        FileManager.default.contents(atPath: url.appending(path: "delay").path).map {
            String(decoding: $0, as: UTF8.self)
        }
    }

    func setDelay(_ reason: String) throws {
        if reason != delay { try replace("delay", with: Data(reason.utf8), isSynced: false) }
    }

    func end() throws -> End? {
        let file = url.appending(path: "end")
        if access(file.path, F_OK) != 0, errno == ENOENT { return nil }
        do {
            return try JSONDecoder().decode(End.self, from: Data(contentsOf: file))
        } catch {
            guard sender == .done else { throw error }
            return nil
        }
    }

    /// An entry with an end is never sent again, so the end must be on disk before the client forgets the batch.
    func setEnd(_ end: End) throws { try replace("end", with: JSONEncoder().encode(end), isSynced: true) }

    /// The entry leaves the spool at once: one that has lost only its end would be sent again.
    func remove() throws {
        let spool = url.deletingLastPathComponent()
        let old = spool.appending(path: ".old-\(UUID().uuidString)")
        guard rename(url.path, old.path) == 0 else {
            if errno == ENOENT { return }
            throw ChatFailure(system: "delete", url)
        }
        try FileCopy.sync(folder: spool.path)
        do {
            try FileManager.default.removeItem(at: old)
        } catch {
            // An answer was being written. ``Spool/tidy()`` deletes the rest.
        }
    }

    private func replace(_ name: String, with data: Data, isSynced: Bool) throws {
        let new = url.appending(path: "new")
        do {
            if isSynced { try data.writeAndSync(to: new) } else { try data.write(to: new) }
            guard rename(new.path, url.appending(path: name).path) == 0 else { throw ChatFailure(system: "write", new) }
            if isSynced { try FileCopy.sync(folder: url.path) }
        } catch {
            if sender != .done { throw error }
        }
    }
}

extension Data {
    /// Only the user can read the file.
    func writeAndSync(to file: URL) throws {
        let descriptor = open(file.path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw ChatFailure(system: "write", file) }
        defer { close(descriptor) }
        guard Output.writeAll(self, to: descriptor), fsync(descriptor) == 0 else {
            throw ChatFailure(system: "write", file)
        }
    }
}
