import Foundation
import RoostConnection

/// What `roost send` does with the metadata of files if no option says it. Scripts rely on unchanged bytes.
enum MetadataDefault {
    /// A shell gives each typed command a process group of its own. The commands of a script share that of the script,
    /// and a program that got its terminal from ssh or a container leads the session.
    private static var isTyped: Bool {
        getpgrp() == getpid() && getsid(0) != getpid() && tcgetpgrp(STDERR_FILENO) == getpgrp()
    }

    /// Returns whether to clean the files, and says what happens to those with metadata.
    static func removes(from paths: [(bytes: [UInt8], shown: String)]) -> Bool {
        let names: String = paths.filter { mayHaveMetadata($0.bytes) }.map(\.shown).joined(separator: ", ")
        guard !names.isEmpty else { return false }
        Output.warning(
            "The metadata of \(names) may tell the place, the time and the camera. "
                + (isTyped
                    ? "Nothing is sent with it, unless you add --keep-metadata."
                    : "It is sent too. Add --strip-metadata to remove it, or --keep-metadata to end this warning."))
        return isTyped
    }

    private static func mayHaveMetadata(_ path: [UInt8]) -> Bool {
        do {
            return try FileCopy.mayHaveMetadata(path)
        } catch {
            return false  // Copying it fails too, and tells why.
        }
    }
}
