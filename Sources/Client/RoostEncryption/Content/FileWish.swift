import RoostCore
import RoostFiles

/// A file that the nodes no longer have, and that any device with a copy may upload again.
public struct FileWish: Equatable, Sendable {
    /// Names the file. An id is no secret.
    public let id: FileID
    /// Shows that the person who asks has got the file's message. Own devices need none.
    public let proof: [UInt8]?

    /// Creates a wish.
    public init(_ id: FileID, proof: [UInt8]? = nil) {
        (self.id, self.proof) = (id, proof)
    }

    /// The wish of somebody who knows the file's key.
    public init(for file: SharedFile, by user: UserName) {
        let proven: [UInt8] = [UInt8](joining: .text("Roost 1 wanted file"), file.key.bytes, .text(user))
        self.init(file.id, proof: Primitives.hash(proven))
    }
}
