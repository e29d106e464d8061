import RoostCore
import RoostFiles

/// Why a file was not sent or not loaded.
public enum TransferFailure: Error, Equatable, Sendable, CustomStringConvertible {
    /// A local file or folder cannot be used.
    case local(path: String, reason: String)
    /// Nothing may be overwritten.
    case exists(path: String)
    /// Not a regular file: a folder, a device or a pipe.
    case notAFile(path: String)
    /// The file is no sound that this client can send as a voice message.
    case notARecording(path: String)
    /// The preview, the wave form or the name is longer than a message allows.
    case descriptionTooLong(path: String)
    /// The nodes take no file of this length. `bytes` is the length there, with encryption.
    case tooLarge(path: String, bytes: Int, limit: Int)
    /// The file has changed since the upload began.
    case changed(path: String)
    /// Another process is loading the same file into the same folder.
    case busy(path: String)
    /// The nodes no longer have the file.
    case gone
    /// The nodes refuse the file. `code` is theirs.
    case refused(code: String, text: String)
    /// The nodes' bytes are not the file that the message names.
    case damaged(FileDamage)
    /// No node could be used for too long. The transfer can continue later.
    case interrupted(ClientError)
    /// The caller has stopped the transfer. It can continue later.
    case paused

    /// The reason in one sentence.
    public var description: String {
        switch self {
        case .local(let path, let reason): "cannot use \(path.escapedForTerminal): \(reason)"
        case .exists(let path): "\(path.escapedForTerminal) exists already: choose another name"
        case .notAFile(let path): "\(path.escapedForTerminal) is not a regular file"
        case .notARecording(let path):
            "\(path.escapedForTerminal) is not a 16-bit WAV file: send it as an ordinary file"
        case .descriptionTooLong(let path):
            "the name or the preview of \(path.escapedForTerminal) is too long for a message: choose a shorter one"
        case .tooLarge(let path, let bytes, let limit):
            "\(path.escapedForTerminal) is too large: it needs \(TransferFailure.mebibytes(bytes)) MiB on the servers, "
                + "and the limit is \(limit >> 20) MiB"
        case .changed(let path):
            "\(path.escapedForTerminal) has changed since it was chosen: send it again"
        case .busy(let path): "the file is already being loaded to \(path.escapedForTerminal)"
        case .gone: "the servers no longer have this file: ask the sender to send it again"
        case .refused(let code, let text): "\(text.escapedForTerminal) (\(code.escapedForTerminal))"
        case .damaged(let damage): "the file is damaged: \(damage)"
        case .interrupted(let error): "no server has answered for too long: try again later (\(error))"
        case .paused: "paused"
        }
    }

    /// Whether the nodes have sent other bytes than those that were uploaded. They check a file after a download, and
    /// then repair it or say that it is gone.
    package var isWrongCopy: Bool { self == .damaged(.wrongID) }

    /// The same failure in terms of the file that the person knows, instead of its copy.
    package func naming(_ path: String) -> TransferFailure {
        switch self {
        case .notARecording: .notARecording(path: path)
        case .descriptionTooLong: .descriptionTooLong(path: path)
        case .tooLarge(_, let bytes, let limit): .tooLarge(path: path, bytes: bytes, limit: limit)
        default: self
        }
    }

    /// Rounded up, so that a file just beyond a limit does not seem to be within it.
    private static func mebibytes(_ bytes: Int) -> Int { (bytes - 1) >> 20 + 1 }
}
