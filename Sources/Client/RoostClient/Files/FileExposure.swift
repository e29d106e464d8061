import Foundation
import RoostConnection
import RoostFiles

/// Finds out whether forwarding a message may pass a position on. It needs no network.
package enum FileExposure {
    private static let mediaEndings: Set<Substring> = Set(
        """
        jpg jpeg png webp gif heic heif hif avif jxl tif tiff dng cr2 cr3 crw nef arw raf orf rw2 pef srw \
        mov mp4 m4v 3gp webm mkv avi mts m2ts mpg wmv mxf insv lrv \
        mp3 mp2 aac m4a m4b ogg oga opus spx weba mka flac wav w64 aif aiff aifc caf wma wv tta ape mpc au snd dsf dff
        """.split(separator: " "))

    /// Looks into the preview and this device's copy. Without a copy, each picture, video and sound counts.
    package static func mayTellPlace(_ id: RoostClient.Message.ID, of client: isolated RoostClient) async throws -> Bool
    {
        guard let file = try client.read({ try $0.file(of: id) }) else { return false }
        let preview: [UInt8] = Array(file.preview)
        if !preview.isEmpty, PhotoFormat(head: preview)?.cleaned(preview) != preview { return true }
        if let answer = await copyMayHaveMetadata(file, client) { return answer }
        let ending: Substring = file.name.lowercased().split(separator: ".").dropFirst().last ?? ""
        let type: String = file.mediaType.lowercased()
        return mediaEndings.contains(ending) || ["image/", "video/", "audio/"].contains { type.hasPrefix($0) }
    }

    /// `nil` without a copy, or if that is too large.
    private static func copyMayHaveMetadata(_ file: SharedFile, _ client: isolated RoostClient) async -> Bool? {
        guard file.layout.size <= FileCopy.photoBytesMax else { return nil }
        // What a crash leaves there goes with the unused copies.
        let folder: String = client.copies.appending(path: "forwarded").path
        defer { client.removeUnusedCopies() }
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
