import Foundation
import RoostCore

/// Unbuffered standard output, so that a reader at the other end of a pipe sees each line at once.
enum Output {
    /// Writes one line. Escapes control characters.
    static func line(_ text: String) {
        write(text.escapedForTerminal + "\n")
    }

    /// Writes one line to standard error. Escapes control characters.
    static func warning(_ text: String) {
        write(text.escapedForTerminal + "\n", to: .standardError)
    }

    /// Writes control sequences of our own. Callers must escape foreign text first.
    static func write(_ text: String, to file: FileHandle = .standardOutput) {
        do {
            try file.write(contentsOf: Data(text.utf8))
        } catch {
            // The reader is gone, as after `roost status | head -3`: there is nobody left to tell.
            exit(EXIT_FAILURE)
        }
    }
}

/// Prints lines. Hides Swift's `print` in this module, so that no command prints foreign text unescaped.
func print(_ text: String) {
    for line in text.split(separator: "\n", omittingEmptySubsequences: false) { Output.line(String(line)) }
}
