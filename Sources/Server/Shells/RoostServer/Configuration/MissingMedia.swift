import Foundation
import RoostSettings

/// A node has records of files, and the folder that its settings name has none of them.
struct MissingMedia {
    let text: String
    /// They are still in the data directory. Otherwise their disk may be lost, and other nodes have copies.
    let isMistake: Bool

    init?(_ settings: NodeSettings) {
        let (data, path): (String, String) = (settings.dataDirectory, settings.media.path(in: settings.dataDirectory))
        // Records without bytes are those of deleted files, of files in S3, or a start has written them again.
        let hasRecords: Bool = Self.hasFiles(path, needsBytes: false)
        let wantsBytes: Bool = settings.media.bucket.store.isEmpty
        isMistake =
            Self.hasFiles("\(data)/media", needsBytes: wantsBytes) && !Self.hasFiles(path, needsBytes: wantsBytes)
        guard Self.hasFiles("\(data)/media-records", needsBytes: false), isMistake || !hasRecords else { return nil }
        let advice: String =
            isMistake
            ? "Stop the node, and move them there from \(data)/media"
            : "Unless a flag says otherwise, check media-data, and mount the disk"
        text = "the node's files are not in \(path), so a start would report them as missing. \(advice)"
    }

    /// Files lie in folders with two hexadecimal digits.
    private static func hasFiles(_ path: String, needsBytes: Bool) -> Bool {
        names(in: path).filter { $0.count == 2 }.contains { folder in
            names(in: "\(path)/\(folder)").contains { !needsBytes || !$0.contains(".") }
        }
    }

    private static func names(in path: String) -> [String] {
        do {
            return try FileManager.default.contentsOfDirectory(atPath: path + "/")
        } catch {
            return []
        }
    }
}
