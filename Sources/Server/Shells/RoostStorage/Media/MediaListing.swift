import RoostFiles
import RoostMedia

/// A file on an owner's disk.
public struct MediaListing: Equatable, Sendable {
    /// The file.
    public let file: FileID
    /// Its record.
    public let record: StoredFile
    /// Whether its bytes are on this disk, too. Those of a deleted file are not.
    public let hasBytes: Bool
}

/// The files on a node's disk, for operators.
public struct MediaUsage: Equatable, Sendable {
    /// The number of files.
    public var files = 0
    /// Their bytes.
    public var bytes = 0
    /// The number of unfinished uploads.
    public var uploads = 0

    /// Creates a value.
    public init(files: Int = 0, bytes: Int = 0, uploads: Int = 0) {
        self.files = files
        self.bytes = bytes
        self.uploads = uploads
    }
}
