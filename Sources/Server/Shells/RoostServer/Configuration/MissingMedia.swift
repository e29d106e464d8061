import Foundation
import RoostSettings

/// A node has records of files, and the folder that its settings name has none of them.
struct MissingMedia {
    let text: String
    /// They are still in the data directory. Otherwise their disk may be lost, and other nodes have copies.
    let isMistake: Bool

    init?(_ settings: NodeSettings) {
        let (data, path): (String, String) = (settings.dataDirectory, settings.media.path(in: settings.dataDirectory))
        guard settings.media.bucket.store.isEmpty, Self.hasFiles("\(data)/media-records"), !Self.hasFiles(path) else {
            return nil
        }
        isMistake = Self.hasFiles("\(data)/media")
        let advice: String =
            isMistake ? "Stop the node, and move them there from \(data)/media" : "Check media-data, and mount its disk"
        text = "the node's files are not in \(path), so a start would report them as missing. \(advice)"
    }

    /// Files lie in folders with two hexadecimal digits.
    private static func hasFiles(_ path: String) -> Bool {
        guard let entries = FileManager.default.enumerator(atPath: path) else { return false }
        return entries.contains { ($0 as? String)?.prefixMatch(of: #/[0-9a-f]{2}/./#) != nil }
    }
}
