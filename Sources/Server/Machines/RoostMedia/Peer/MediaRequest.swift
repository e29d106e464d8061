import RoostCore
import RoostFiles

/// A request to an owner of a file. An owner can carry out each of them twice without harm.
public enum MediaRequest: Equatable, Sendable {
    /// Begin an upload. Answered by `upload`.
    case begin(UploadToken, UploadTerms)
    /// Let this request of the client continue the upload, and end older ones. Answered by `upload`, when everything
    /// that the owner has is on stable storage.
    case claim(UploadToken, by: UserName, UploadClaim)
    /// Write the body at this offset. Answered by `upload`; the bytes need not be synced yet.
    case append(UploadToken, UploadClaim, offset: Int)
    /// Sync the upload. If it is complete, verify the hash and store the file. Answered by `upload`.
    case sync(UploadToken, UploadClaim)
    /// Read bytes of an unfinished upload, for an owner that has fewer. Answered by `bytes`.
    case readUpload(UploadToken, offset: Int, count: Int)
    /// Delete an unfinished upload. Answered by `done`.
    case abandon(UploadToken, by: UserName)
    /// Describe a file. Answered by `file`.
    case find(FileID)
    /// Read bytes of a file. Answered by `bytes`.
    case read(FileID, offset: Int, count: Int)
    /// Delete a file, unless another account keeps it. Answered by `done`.
    case delete(FileID, by: UserName, at: WallTime)
    /// This owner should have the file. Answered at once: by `done` if it has, by `gone` if it will copy the file from
    /// the sender, and by `busy` if too many copies wait.
    case copy(FileID, StoredFile)
    /// Compare these digests with this owner's files. Answered by `matches`. It needs cluster version 7.
    case compare([FileDigest])
    /// List the files in some places of the index. Answered by `files`. It needs the capability `backup`.
    case list(Range<Int>, after: FileID?)
    /// Like `find`, but also for a file that is deleted or has lost its bytes. It needs the capability `backup`.
    case describe(FileID)
    /// Write the body as the next part of a file from a backup. Answered by `bytes`, or by `done` if the file is whole.
    case restore(FileID, StoredFile, part: Int)
    /// Keep the record of a file that a restore has put into the bucket. Answered by `done`.
    case adopt(FileID, StoredFile)

    /// The file that the request is about; `nil` if it is about many.
    public var file: FileID? {
        switch self {
        case .begin(let token, _), .claim(let token, _, _), .append(let token, _, _), .sync(let token, _),
            .readUpload(let token, _, _), .abandon(let token, _):
            token.file
        case .find(let file), .read(let file, _, _), .delete(let file, _, _), .copy(let file, _): file
        case .describe(let file), .restore(let file, _, _), .adopt(let file, _): file
        case .compare, .list: nil
        }
    }

    /// The most bytes that travel with one request or answer: a fraction of the memory that an upload may use.
    /// Only `restore` carries more: a whole part.
    public static let bodyBytesMax = 256 * 1024
}

/// An owner's answer to a ``MediaRequest``.
public enum MediaAnswer: Equatable, Sendable {
    /// The state of an upload.
    case upload(UploadStatus)
    /// A file, its part hashes and who keeps it.
    case file(StoredFile)
    /// The requested bytes are in the body. They end early at the end of the file.
    case bytes
    /// The request is carried out.
    case done
    /// For each digest, whether the owner has the same.
    case matches([Bool])
    /// Files with their digests. More follow if these are ``FileDigest/countMax``.
    case files([FileDigest])
    /// The request is not carried out.
    case refused(MediaRefusal)

    /// Whether the owner did what it was asked for.
    public var isAccepted: Bool {
        if case .refused = self { false } else { true }
    }
}
