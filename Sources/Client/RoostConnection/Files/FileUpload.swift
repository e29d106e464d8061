import Foundation
import RoostFiles

/// A file on its way to the nodes: all that is needed to continue after a restart.
public struct FileUpload: Codable, Equatable, Sendable {
    /// The local file.
    public private(set) var path: String
    /// What the message will say about the file. Send the message only after the upload is complete.
    public internal(set) var reference: SharedFile
    /// SHA-256 of each part of the encrypted bytes. The key must encrypt nothing else, so a file that has changed
    /// meanwhile must not be sent.
    let partDigests: Data
    /// The path of the upload on every node; `nil` before it exists.
    public internal(set) var uploadPath: String?
    /// Whether the nodes had the file at some time. They delete it when it expires, and it can be sent again.
    public internal(set) var wasStored = false

    /// Whether the bytes are those of the local file without its metadata; `nil` means no.
    package var isCleaned: Bool?
    /// Whether the local file has the bytes as the nodes store them; `nil` means no.
    var isEncrypted: Bool?

    /// The same upload, from another file with the same bytes.
    package func at(_ path: String) -> FileUpload {
        var moved = self
        moved.path = path
        return moved
    }

    /// Whether these are the bytes of a part.
    func isGenuine(_ bytes: [UInt8], part index: Int) -> Bool {
        var hasher = FileHasher()
        hasher.update(bytes)
        return hasher.partDigests() == Array(partDigests.dropFirst(index * 32).prefix(32))
    }
}

extension FileUpload {
    /// The file of a message, whose bytes have yet to be found.
    package init(of reference: SharedFile) {
        self.init(path: "", reference: reference, partDigests: Data())
        self.reference.preview = []
    }
}
