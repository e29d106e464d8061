import RoostFiles

/// The file of a message, until it is saved.
public struct WantedFile: Codable, Equatable, Sendable {
    /// The number of the message in the history.
    public let message: Int64
    /// What the message says about the file, without the preview.
    public private(set) var file: SharedFile
    /// The sender, who can upload the file again.
    public let author: String
    /// Where the file is to go.
    public let place: SavePlace
    /// Whether the nodes no longer have the file, and its sender was asked to upload it again.
    public internal(set) var isWaitingForSender = false
    /// A device asks once, or the two could go on for ever. It does not ask itself.
    var mayAsk: Bool
    /// Set if the device that was asked can no longer answer.
    var isSenderGone: Bool?

    /// Describes the file of a message.
    public init(_ file: SharedFile, of message: Int64, by author: String, isFromThisDevice: Bool, to place: SavePlace) {
        self.message = message
        self.file = file
        self.file.preview = []
        self.author = author
        self.place = place
        mayAsk = !isFromThisDevice
    }
}
