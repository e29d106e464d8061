import Foundation

/// Output lines, for people and for files that are read while they grow.
enum Output {
    /// Prints a line without buffering, even to a file.
    static func line(_ text: String) {
        print(text)
        fflush(nil)
    }
}
