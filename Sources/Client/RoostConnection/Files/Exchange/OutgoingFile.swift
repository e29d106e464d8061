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
    public let days: Int?
    /// `nil` until the file was read for the first time.
    public internal(set) var upload: FileUpload?
    /// Whether the nodes refuse it now, because of a quota or a full disk. The next connection tries again.
    public internal(set) var isPostponed = false

    /// The name of the local file.
    public var name: String { path.split(separator: "/").last.map(String.init) ?? path }

    var answeredMessage: Int64? {
        // Swift 6.3.1 crashes in CopyPropagation if it inlines this.
        @inline(never) get { if case .answer(let message) = purpose { message } else { nil } }
    }
}
