import Foundation
import RoostConnection
import RoostCore

/// The copies of files that wait for their upload: `uploads/NUMBER/file` in the device's directory.
///
/// A copy is on disk before the transaction that names it, and goes after the one that ends its upload.
extension RoostClient {
    var copies: URL { directory.appending(path: "uploads") }

    func copyPath(of file: OutgoingFile) -> String { copies.appending(path: "\(file.number)/file").path }

    /// Makes an empty folder for the copy of a file. A failed transaction may have left one with the same number.
    func clearCopy(of file: OutgoingFile) throws {
        try makeFolder(copies.appending(path: "\(file.number)"))
    }

    func enqueue(
        _ url: URL, as purpose: OutgoingFile.Purpose, to name: String, removingMetadata: Bool
    ) throws(Failure) -> Transfer {
        guard state != .loggedOut else { throw .notLoggedIn }
        let target = try conversation(Self.address(name).text)
        let path = url.absoluteURL.path
        // Outside of the transaction, whose failure would end the connection.
        let staged = copies.appending(path: "new/file")
        defer { removeUnusedCopies() }
        do {
            try makeFolder(staged.deletingLastPathComponent())
            try FileCopy.make(of: Array(path.utf8), at: staged.path, removingMetadata: removingMetadata)
        } catch {
            throw error is TransferFailure ? Failure.transferFailed(reason: "\(error)") : Failure(error)
        }
        return try step { step in
            try WritingTimes(step.history).note(try step.history.nodeTime, for: target.id)
            let file = try enqueue(
                copy: staged, of: path, isCleaned: removingMetadata, as: purpose, to: target, batch: nil, in: step)
            return Transfer(file)
        }
    }

    /// Queues a file whose copy is synced. The copy gets a second name, so its first one can go.
    func enqueue(
        copy: URL, of path: String, isCleaned: Bool, as purpose: OutgoingFile.Purpose, to target: Conversation,
        batch: String?, in step: Step
    ) throws -> OutgoingFile {
        var status = stat()
        guard stat(copy.path, &status) == 0 else {
            throw Failure.transferFailed(reason: "this device has lost its copy of \(path): send it again")
        }
        let facts = OutgoingFile.Copy(size: Int(status.st_size), isCleaned: isCleaned, batch: batch)
        let file = try changeFiles(in: step) {
            $0.send(path, copy: facts, as: purpose, to: target.id, lifetimeSeconds: target.lifetimeSeconds)
        }
        guard let file else { throw Self.tooManyTransfers }
        try clearCopy(of: file)
        // Some file systems have no links.
        if link(copy.path, copyPath(of: file)) != 0 {
            try FileCopy.make(of: Array(copy.path.utf8), at: copyPath(of: file), removingMetadata: false)
        }
        for folder in [copies.appending(path: "\(file.number)"), copies, directory] {
            try FileCopy.sync(folder: folder.path)
        }
        return file
    }

    func removeUnusedCopies() {
        let manager = FileManager.default
        guard manager.fileExists(atPath: copies.path) else { return }
        do {
            let needed = files.inspected.union(try read { try $0.fileExchange() }.outgoing.map { "\($0.number)" })
            for name in try manager.contentsOfDirectory(atPath: copies.path) where !needed.contains(name) {
                try manager.removeItem(at: copies.appending(path: name))
            }
        } catch {
            report(Failure(error))
        }
    }

    private func makeFolder(_ url: URL) throws {
        let manager = FileManager.default
        if manager.fileExists(atPath: url.path) { try manager.removeItem(at: url) }
        try manager.createDirectory(at: url, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
    }
}
