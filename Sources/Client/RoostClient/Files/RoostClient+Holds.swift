import Foundation
import NIOHTTP1
import RoostConnection
import RoostFiles

/// The nodes keep a file for each account that has uploaded it. A client takes such a hold for a file that it forwards,
/// and ends it when the file's last message is deleted for everybody.
extension RoostClient {
    func holdFile(of message: Message, in step: Step) throws {
        guard try step.history.holdFile(of: message.id, in: message.conversation) else { throw Self.tooManyTransfers }
        step.afterCommit { self.startTransfers() }
    }

    /// The upload that answers a request for the file of a message; `nil` if this device has never had the bytes.
    func uploadToRepeat(of message: Message.ID, in history: History) throws -> FileUpload? {
        if let upload = try history.upload(of: message) { return upload }
        guard let file = try history.file(of: message) else { return nil }
        let isComing = try history.fileExchange().outgoing.contains { $0.upload?.reference.id == file.id }
        return try isComing || !history.places(of: file.id).isEmpty ? FileUpload(of: file) : nil
    }

    /// Looks for the bytes of a file that a message names: where it was sent from or saved, and then on the nodes.
    func findBytes(of upload: FileUpload, for file: OutgoingFile, with transfers: FileTransfers) async throws
        -> FileUpload
    {
        let copy = copyPath(of: file)
        if let found = try await transfers.prepare(upload, from: copy) { return found }
        for place in try read({ try $0.places(of: upload.reference.id) }) {
            if place.isCleaned { try await cleanAgain(place.path, for: file) }
            if let found = try await transfers.prepare(upload, from: place.isCleaned ? copy : place.path) {
                return found
            }
        }
        try Task.checkCancellation()
        // An interrupted download continues in this folder.
        let folder = URL(fileURLWithPath: copy).deletingLastPathComponent().path
        if FileManager.default.fileExists(atPath: folder) { unlink(copy) } else { try clearCopy(of: file) }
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
    private func cleanAgain(_ path: String, for file: OutgoingFile) async throws {
        try Task.checkCancellation()
        try clearCopy(of: file)
        let copy = copyPath(of: file)
        do throws(TransferFailure) {
            try await FileTransfers.blocking { () throws(TransferFailure) in
                try FileCopy.make(of: Array(path.utf8), at: copy, removingMetadata: true)
            }
        } catch {
            // A photo that is gone leaves no copy, and the search goes on.
            if error == .paused { throw error }
        }
    }

    func startReleasing() {
        guard files.isActive, files.releasing == nil else { return }
        do {
            guard let file = try read({ try $0.nextRelease() }) else { return }
            files.releasing = Task {
                await release(file)
                files.releasing = nil
                startReleasing()
            }
        } catch {
            report(error)
        }
    }

    private func release(_ file: FileID) async {
        do throws(Failure) {
            do throws(Failure) {
                try await request(.DELETE, "/v1/media/\(file)")
            } catch {
                guard case .refused("MEDIA_GONE", _) = error else { throw error }
            }
            try read { try $0.endRelease(of: "\(file)") }
        } catch {
            _ = await RoostClient.sleep(FileState.failurePause)
        }
    }
}
