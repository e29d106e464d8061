import Foundation
import RoostConnection
import RoostFiles

/// Finds the bytes of a file that a message names already.
enum FileSources {
    /// The upload that answers a request for the file of a message; `nil` if this device has never had the bytes.
    static func upload(of message: RoostClient.Message.ID, hasCopy: Bool, in history: History) throws -> FileUpload? {
        if let upload = try history.upload(of: message) { return upload }
        guard let file = try history.file(of: message) else { return nil }
        let isComing = try history.fileExchange().outgoing.contains { $0.upload?.reference.id == file.id }
        return try hasCopy || isComing || !history.places(of: file.id).isEmpty ? FileUpload(of: file) : nil
    }

    /// Looks among this device's copies, where the file was sent from or saved, and then on the nodes.
    static func find(_ upload: FileUpload, for file: OutgoingFile, of client: isolated RoostClient) async throws
        -> FileUpload
    {
        let (copy, transfers): (String, FileTransfers) = (client.copyPath(of: file), try client.transfers())
        if let found = try await FileKeeper.shelf(of: client).prepare(upload, with: transfers) { return found }
        if let found = try await transfers.prepare(upload, from: copy) { return found }
        for place in try client.read({ try $0.places(of: upload.reference.id) }) {
            // An earlier release may have had nothing to clean in this kind of file.
            if let found = try await transfers.prepare(upload, from: place.path) { return found }
            guard place.isCleaned else { continue }
            try await cleanAgain(place.path, for: file, of: client)
            if let found = try await transfers.prepare(upload, from: copy) { return found }
        }
        try Task.checkCancellation()
        // An interrupted download continues in this folder.
        let folder = URL(fileURLWithPath: copy).deletingLastPathComponent().path
        if FileManager.default.fileExists(atPath: folder) { unlink(copy) } else { try client.clearCopy(of: file) }
        do throws(TransferFailure) {
            _ = try await transfers.load(upload.reference, to: .file(copy))
        } catch {
            guard error == .gone else { throw error }
            throw TransferFailure.local(path: file.name, reason: "neither this device nor the servers have it")
        }
        guard let found = try await transfers.prepare(upload, from: copy) else {
            throw TransferFailure.changed(path: copy)
        }
        return found
    }

    /// The same photo always has the same bytes after cleaning.
    private static func cleanAgain(_ path: String, for file: OutgoingFile, of client: isolated RoostClient) async throws
    {
        try Task.checkCancellation()
        try client.clearCopy(of: file)
        let copy = client.copyPath(of: file)
        do throws(TransferFailure) {
            try await FileTransfers.blocking { () throws(TransferFailure) in
                try FileCopy.make(of: Array(path.utf8), at: copy, removingMetadata: true)
            }
        } catch {
            // A photo that is gone leaves no copy, and the search goes on.
            if error == .paused { throw error }
        }
    }
}
