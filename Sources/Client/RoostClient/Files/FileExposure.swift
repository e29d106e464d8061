import Foundation
import RoostConnection
import RoostFiles

/// Finds out whether forwarding a message may pass a position on. It needs no network.
package enum FileExposure {
    /// Looks into the preview and this device's copy. Without a copy, each file counts.
    package static func mayTellPlace(_ id: RoostClient.Message.ID, of client: isolated RoostClient) async throws -> Bool
    {
        guard let file = try client.read({ try $0.file(of: id) }) else { return false }
        let preview: [UInt8] = Array(file.preview)
        if !preview.isEmpty, PhotoFormat(head: preview)?.cleaned(preview) != preview { return true }
        return await copyMayHaveMetadata(file, client) ?? true
    }

    /// `nil` without a copy, or if that is too large.
    private static func copyMayHaveMetadata(_ file: SharedFile, _ client: isolated RoostClient) async -> Bool? {
        guard file.layout.size <= FileCopy.photoBytesMax else { return nil }
        // What a crash leaves there goes with the unused copies.
        let name: String = "forwarded-\(UUID())"
        let folder: String = client.copies.appending(path: name).path
        client.files.inspected.insert(name)
        defer {
            client.files.inspected.remove(name)
            client.removeUnusedCopies()
        }
        do {
            guard let path = try await FileKeeper.shelf(of: client).save(file, to: .folder(folder)) else { return nil }
            return try await FileTransfers.blocking { () throws(TransferFailure) -> Bool in
                try FileCopy.mayHaveMetadata(Array(path.utf8))
            }
        } catch {
            return true
        }
    }
}
