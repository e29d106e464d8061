import RoostCore

/// A file that a message names. The user refers to it by its number.
public struct NumberedFile: Codable, Equatable, Sendable {
    /// What the user has asked for, and where the file is to go.
    public enum Wish: Codable, Equatable, Sendable {
        /// Load it. Can become `waitForSender`.
        case load(SavePlace)
        /// The nodes no longer have the file: its sender was asked to upload it again. Can become `loadAgain`.
        case waitForSender(SavePlace)
        /// The sender has uploaded it.
        case loadAgain(SavePlace)
    }

    /// Set for a file that was sent from this device: all that is needed to upload it again, and to know for whom.
    public struct Sending: Codable, Equatable, Sendable {
        /// The upload.
        public internal(set) var upload: FileUpload
        /// The person or the group that got the message.
        public let conversation: String
        /// The message in the order of its group, as `GET /v1/messages` names it; `nil` until it has a place there.
        public internal(set) var place: String?
    }

    /// The number, which never changes.
    public let number: Int
    /// What the message says about the file, without the preview.
    public internal(set) var reference: FileReference
    /// The sender, who can upload the file again.
    public let author: String
    /// `nil` for a file that came from somebody else, or from another device of this user.
    public internal(set) var sending: Sending?
    /// `nil` when there is nothing to do.
    public internal(set) var wish: Wish?

    /// Where to save the file, if it can be loaded now.
    public var dueAt: SavePlace? {
        switch wish {
        case .load(let place), .loadAgain(let place): place
        case .waitForSender, nil: nil
        }
    }
}
