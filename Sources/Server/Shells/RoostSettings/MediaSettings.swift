import RoostMedia
import RoostS3

/// Where a node keeps files, and how many.
public struct MediaSettings: Equatable, Sendable {
    /// The directory for files; empty for `media` in the data directory.
    public var directory: String = ""
    /// The longest file, in MiB.
    public var fileMebibytes: Int = 100
    /// The unfinished uploads of an account.
    public var uploads: Int = 4
    /// The MiB that an account can upload in 24 hours.
    public var mebibytesPerDay: Int = 2048
    /// How long a file is kept at most, in days.
    public var days: Int = 30
    /// New files are refused while less than this share of the disk is free, in percent.
    public var freePercentMin: Int = 10
    /// The bucket to which files move.
    public var bucket: BucketSettings = .none
    /// The MiB that the backups of one account's chats may keep.
    public var backupMebibytes = 1024

    /// Where the files are.
    package func path(in dataDirectory: String) -> String { directory.isEmpty ? dataDirectory + "/media" : directory }

    /// The limits for uploads.
    package var limits: MediaLimits {
        var limits = MediaLimits(
            fileBytes: fileMebibytes << 20, uploads: uploads, bytesPerDay: mebibytesPerDay << 20, days: days)
        limits.backupBytes = backupMebibytes << 20
        return limits
    }

    func check() throws(SettingsError) {
        _ = try bucket.bucket()
        guard bucket.store.isEmpty || limits.fileBytes <= S3Client.objectBytesMax else {
            throw .invalid("media-file-mib", "\(fileMebibytes)", "at most \(S3Client.objectBytesMax >> 20) with S3")
        }
    }
}
