import Foundation

extension Date {
    /// When a file or a folder was last changed.
    init(modificationOf path: String) throws {
        self = try FileManager.default.attributesOfItem(atPath: path)[.modificationDate] as? Date ?? .distantPast
    }
}
