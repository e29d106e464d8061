import Foundation

/// What a disk or a person does to a file.
enum Harm: CaseIterable {
    case flip
    case cut
    case removal
    /// Another file with only the earlier bytes takes its place.
    case olderCopy

    func apply(to path: String, at offset: Int) throws {
        let url = URL(filePath: path)
        var bytes = try Data(contentsOf: url)
        switch self {
        case .flip:
            bytes[offset] ^= 1
            try bytes.write(to: url)
        case .cut: try bytes.prefix(offset + 1).write(to: url)
        case .removal: try FileManager.default.removeItem(at: url)
        case .olderCopy: try bytes.prefix(offset).write(to: url, options: .atomic)
        }
    }
}
