import NIOCore
import RoostCore
import RoostFiles
import RoostMedia

/// Work that waits for a thread of a ``MediaStore``.
struct MediaJob: Sendable {
    enum Work: Sendable {
        /// A request of a gateway.
        case request(MediaRequest, ByteBuffer, MediaStore.Reply)
        /// Open a file to send it.
        case open(FileID, @Sendable (OpenFile?) -> Void)
        /// Read bytes of an open file into the system's cache.
        case load(Range<Int>, OpenFile, @Sendable (Bool) -> Void)
        /// List the files in one of the 256 folders. The reply has that list, or none after a failure.
        case list(Int, @Sendable ([[FileID]]) -> Void)
        /// Read the records of files, and correct the index.
        case inspect([FileID], @Sendable ([MediaListing]) -> Void)
        /// A step of a check, on either kind of thread.
        case run(@Sendable () -> Void)
        /// Compare a file with its hashes, and calculate the hash of all bytes.
        case digest(FileID, @Sendable ([UInt8]?) -> Void)
        /// Write a part that comes from another owner.
        case put(Int, ByteBuffer, FileID, StoredFile, @Sendable (MediaAnswer) -> Void)
        /// Delete the copied parts of a file that is not complete.
        case endCopy(FileID)
        /// Delete a file with its record, unless that has changed.
        case remove(FileID, StoredFile)
        /// Write the record of a file without its bytes.
        case adopt(FileID, StoredFile)
        /// Delete the bytes of a file and keep its record, unless that has changed.
        case release(FileID, StoredFile)
        /// Store the file of an upload if a crash has left its record without the bytes.
        case resume(UploadToken)
        /// Delete the files of these uploads.
        case end([UploadToken])
    }

    let work: Work
    /// The room that the job takes in its queue.
    let bytes: Int
}

extension CommandQueue<MediaJob> {
    /// Passes one job after the other to `carryOut`, until the queue is closed and empty.
    func run(_ carryOut: (MediaJob.Work) -> Void) {
        var jobs: [MediaJob] = []
        while take(into: &jobs, until: .distantFuture) {
            for job in jobs {
                carryOut(job.work)
                release(bytes: job.bytes)
            }
            jobs.removeAll(keepingCapacity: true)
        }
    }
}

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
