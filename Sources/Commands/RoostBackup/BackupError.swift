import RoostCore

/// A file of a backup that cannot be used.
public struct UnusableFile: Error, Equatable, Sendable, CustomStringConvertible {
    /// What is wrong with a file.
    public enum Fault: Error, Equatable, Sendable {
        /// It does not exist.
        case missing
        /// It is shorter than its index says.
        case cutOff(bytes: Int, of: Int)
        /// Its bytes are not those that were written.
        case damaged
        /// It has a format that this release does not know.
        case newer(format: Int)
        /// It is whole, but this release cannot restore one of its entries.
        case unknownContent(String)
        /// It is encrypted with a key that was not given.
        case needsKey(MasterKey.ID)
        /// A key was given, so a file that anybody could have written is not trusted.
        case notEncrypted
    }

    /// The file's path or URL.
    public let path: String
    /// What is wrong with it.
    public let fault: Fault

    /// Whether no key and no release can read the file.
    public var isLost: Bool {
        switch fault {
        case .missing, .cutOff, .damaged: true
        case .newer, .unknownContent, .needsKey, .notEncrypted: false
        }
    }

    /// The file and its fault, in one sentence.
    public var description: String {
        switch fault {
        case .missing: "\(path) is missing."
        case .cutOff(let bytes, let all): "\(path) is cut off: it has \(bytes) of \(all) bytes."
        case .damaged: "\(path) is damaged or cut off."
        case .newer(let format):
            "\(path) is from a newer release (format \(format), and this one reads \(FileSeal.format)): upgrade Roost."
        case .unknownContent(let reason): "\(path) has content of a newer release (\(reason)): upgrade Roost."
        case .needsKey(let id): "\(path) is encrypted with key \(id): use --key with a file that contains this key."
        case .notEncrypted: "\(path) is not encrypted. If that is what you expect, leave out --key."
        }
    }
}

/// Why a backup or a restore has stopped, apart from an ``UnusableFile`` and the errors of cluster and disk.
public enum BackupError: Error, Equatable, Sendable, CustomStringConvertible {
    /// The target has no backup, or none of this number.
    case noBackup(target: String, number: Int?)
    /// The target does not exist.
    case noFolder(String)
    /// Another run writes to the target.
    case busy(lock: String)
    /// The target has the backups of another cluster.
    case otherCluster(target: String, cluster: UniqueID)
    /// The cluster uses formats that this release does not know.
    case newerCluster
    /// The target cannot be read or written.
    case target(String, reason: String)
    /// The cluster has answered with something that was not asked for, or that the format cannot hold.
    case invalidAnswer(name: String)
    /// No node can read this account or the record of this file, and none has repaired it in time.
    case unreadable(name: String)
    /// The newest backup was to be deleted.
    case newestStays(number: Int)

    /// What happened, and what to do.
    public var description: String {
        switch self {
        case .noBackup(let target, nil): "\(target) contains no complete backup."
        case .noBackup(let target, let number?):
            "\(target) has no backup \(number). To see which it has: roost backup list \(target)"
        case .noFolder(let path): "\(path) does not exist. Check the path, and that its disk is mounted."
        case .busy(let lock): "Another backup is running, and holds \(lock). Try again when it has ended."
        case .otherCluster(let target, let cluster):
            "\(target) has the backups of another cluster (\(cluster)). Choose an empty target for this one."
        case .newerCluster: "The cluster runs a newer release than this command. Use the same release as the nodes."
        case .target(let path, let reason): "cannot use \(path): \(reason)"
        case .unreadable(let name): "No node can read \(name) from its disk."
        case .newestStays(let number): "Backup \(number) is the newest, and always stays. Make a new one first."
        case .invalidAnswer(let name): "The node's answer for \(name) is invalid. Use the same release as the nodes."
        }
    }
}
