import Foundation
import RoostFiles

/// A file that is on its way to the nodes.
public struct OutgoingFile: Codable, Equatable, Sendable {
    /// What happens when the nodes have the file.
    public enum Purpose: Codable, Equatable, Sendable {
        /// A message names it. The media type and the preview may be empty.
        case message(mediaType: String, preview: Data)
        /// A message names it as a recording. Without a length and a wave form, it must be a WAV file.
        case voiceMessage(SharedFile.Voice?)
        /// The person who has asked for the file of this message is told.
        case answer(message: Int64)
        /// Nothing: this message has forwarded the file, or goes again after a restore.
        case hold(message: Int64)
    }

    /// What is known of the copy that was made when the file was chosen.
    package struct Copy: Codable, Equatable, Sendable {
        package let size: Int
        /// Whether the metadata of a photo was left out.
        package let isCleaned: Bool
        /// Names the text and the files that a script has handed over together.
        package let batch: String?

        package init(size: Int, isCleaned: Bool = false, batch: String? = nil) {
            self.size = size
            self.isCleaned = isCleaned
            self.batch = batch
        }
    }

    /// Names the upload. No number is used twice.
    public let number: Int
    /// The local file.
    public let path: String
    /// The conversation, or the person who has asked.
    public let to: String
    /// What happens afterwards.
    public let purpose: Purpose
    /// How long the nodes keep it; `nil` for as long as they keep any file.
    public private(set) var days: Int?
    /// `nil` until the file was read for the first time.
    public internal(set) var upload: FileUpload?
    /// Whether the nodes refuse it now, because of a quota or a full disk. The next connection tries again.
    public internal(set) var isPostponed = false

    /// `nil` if the bytes are read from the local file itself.
    package var copy: Copy?

    /// The name of the file.
    public var name: String {
        if repeatedMessage != nil, let upload { return LocalName(upload.reference.name).description }
        return String(decoding: path.utf8.split(separator: UInt8(ascii: "/")).last.map(Array.init) ?? [], as: UTF8.self)
    }

    var answeredMessage: Int64? {
        // Swift 6.3.1 crashes in CopyPropagation if it inlines this.
        @inline(never) get { if case .answer(let message) = purpose { message } else { nil } }
    }

    var forwardedMessage: Int64? {
        @inline(never) get { if case .hold(let message) = purpose { message } else { nil } }
    }

    /// The message that names the file already.
    package var repeatedMessage: Int64? { answeredMessage ?? forwardedMessage }

    /// Its message will have another lifetime than was known when the file was chosen.
    package mutating func follow(lifetimeSeconds: UInt32) { days = FileExchange.days(forLifetime: lifetimeSeconds) }
}
