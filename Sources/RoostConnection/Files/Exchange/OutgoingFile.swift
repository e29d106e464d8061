/// A file that is on its way to the nodes.
public struct OutgoingFile: Codable, Equatable, Sendable {
    /// What happens when the nodes have the file.
    public enum Purpose: Codable, Equatable, Sendable {
        /// A message names it.
        case message
        /// A message names it as a recording, with its length and wave form.
        case voiceMessage
        /// The person who has asked for it is told.
        case answer
    }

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

    /// The name of the local file.
    public var name: String { path.split(separator: "/").last.map(String.init) ?? path }
}
