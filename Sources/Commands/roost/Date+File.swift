import Foundation

extension Date {
    /// When a file or a folder was last changed.
    init(modificationOf path: String) throws {
        let file: String = URL(filePath: path).resolvingSymlinksInPath().path
        self = try FileManager.default.attributesOfItem(atPath: file)[.modificationDate] as? Date ?? .distantPast
    }
}
