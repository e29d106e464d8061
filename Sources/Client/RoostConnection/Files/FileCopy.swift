import Foundation
import RoostFiles

/// Copies a file that was chosen for sending, so that its owner can change or delete it. All calls block.
package enum FileCopy {
    /// For a person whose file cannot be cleaned.
    package static let cleanableFormats: String =
        "only undamaged JPEG, PNG, WebP, GIF and WAV files can be cleaned, and most HEIC, AVIF, MP4, MOV and WebM files"
    /// A photo or a video is cleaned in memory.
    package static let photoBytesMax: Int = 256 << 20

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
        guard let format = try format(of: file) else { return true }
        return try cleaned(file, format) != nil
    }

    /// Whether cleaning would change a file, or refuse it.
    package static func mayHaveMetadata(_ source: [UInt8]) throws(TransferFailure) -> Bool {
        let file: LocalFile = try LocalFile(bytes: source, O_RDONLY)
        guard let format = try format(of: file) else { return false }
        guard let bytes = try cleaned(file, format) else { return true }
        return try bytes != file.read(0..<file.size())
    }

    /// A document or an archive counts if it holds a photo with a position, and has not compressed that.
    private static func format(of file: LocalFile) throws(TransferFailure) -> PhotoFormat? {
        if let format = PhotoFormat(head: try file.read(0..<PhotoFormat.headBytes)) { return format }
        let (mark, directoryBytes): (Data, Int) = (Data(Exif.prefix.utf8), 4096)
        for start in stride(from: 0, to: min(try file.size(), photoBytesMax), by: FileID.partBytes) {
            var rest: Data = Data(try file.read(start..<start + FileID.partBytes + directoryBytes))
            while let found = rest.range(of: mark) {
                rest = rest[found.upperBound...]
                if Exif.hasPosition(Array(rest.prefix(directoryBytes))) { return .other }
            }
        }
        return nil
    }

    /// The bytes of a photo without its metadata; `nil` if the file is no photo and no video.
    static func cleanedPhoto(_ file: LocalFile) throws(TransferFailure) -> [UInt8]? {
        guard let format = try format(of: file) else { return nil }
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
