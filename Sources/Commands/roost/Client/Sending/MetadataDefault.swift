import Foundation
import RoostConnection

/// If no option says otherwise, `roost send` keeps the metadata of files, because programs rely on unchanged bytes.
enum MetadataDefault {
    static func warn(of paths: [(bytes: [UInt8], shown: String)]) {
        let names: String = paths.filter { mayHaveMetadata($0.bytes) }.map(\.shown).joined(separator: ", ")
        guard !names.isEmpty else { return }
        Output.warning(
            "The metadata of \(names) may tell the place, the time and the camera. It is sent too. "
                + "Add --strip-metadata to remove it, or --keep-metadata to end this warning.")
    }

    private static func mayHaveMetadata(_ path: [UInt8]) -> Bool {
        do {
            return try FileCopy.mayHaveMetadata(path)
        } catch {
            return false  // Copying it fails too, and tells why.
        }
    }
}
