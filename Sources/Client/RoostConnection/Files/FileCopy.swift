import Foundation
import RoostFiles

/// Copies a file that was chosen for sending, so that its owner can change or delete it. All calls block.
package enum FileCopy {
    /// For a person whose file cannot be cleaned.
    package static let cleanableFormats: String =
        "only undamaged JPEG, PNG and WebP files can be cleaned, and most HEIC, AVIF, MP4 and MOV files"
    /// A photo or a video is cleaned in memory.
    private static let photoBytesMax = 256 << 20

    /// Writes a new file that only its owner can read, and syncs it. `source` is a path, which need not be UTF-8.
    package static func make(of source: [UInt8], at target: String, removingMetadata: Bool) throws(TransferFailure) {
        let input = try LocalFile(bytes: source, O_RDONLY)
        let output = try LocalFile(target, O_WRONLY | O_CREAT | O_EXCL)
        if removingMetadata, let photo = try cleanedPhoto(input) {
            try output.write(photo, at: 0)
        } else {
            // The files of /proc claim to be empty. One that grows faster than it is copied must not fill the disk.
            let end = try input.size() + 64 * FileID.partBytes
            var offset = 0
            while case let part = try input.read(offset..<offset + FileID.partBytes), !part.isEmpty {
                guard offset < end else { throw .changed(path: input.path) }
                try output.write(part, at: offset)
                offset += part.count
            }
        }
        try output.sync()
    }

    /// False for a photo or a video whose metadata would stay.
    package static func canRemoveMetadata(of path: String) throws(TransferFailure) -> Bool {
        let file = try LocalFile(path, O_RDONLY)
        guard let format = PhotoFormat(head: try file.read(0..<PhotoFormat.headBytes)) else { return true }
        return try cleaned(file, format) != nil
    }

    /// The bytes of a photo without its metadata; `nil` if the file is no photo and no video.
    static func cleanedPhoto(_ file: LocalFile) throws(TransferFailure) -> [UInt8]? {
        guard let format = PhotoFormat(head: try file.read(0..<PhotoFormat.headBytes)) else { return nil }
        guard let bytes = try cleaned(file, format) else {
            throw .local(path: file.path, reason: "its metadata cannot be removed: \(cleanableFormats)")
        }
        return bytes
    }

    private static func cleaned(_ file: LocalFile, _ format: PhotoFormat) throws(TransferFailure) -> [UInt8]? {
        let size = try file.size()
        guard format != .other, size <= photoBytesMax else { return nil }
        return format.cleaned(try file.read(0..<size))
    }

    /// Makes the names in a folder survive a power failure.
    package static func sync(folder: String) throws(TransferFailure) {
        let descriptor = open(folder, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw .system(folder) }
        defer { close(descriptor) }
        guard fsync(descriptor) == 0 else { throw .system(folder) }
    }
}
