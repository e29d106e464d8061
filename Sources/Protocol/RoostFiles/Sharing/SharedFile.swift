/// A file inside a message: everything that a reader needs to load, check and open it.
public struct SharedFile: Codable, Equatable, Sendable {
    /// The length and the loudness of a voice message.
    public struct Voice: Codable, Equatable, Sendable {
        /// The length in milliseconds.
        public var milliseconds: UInt32
        /// The loudness over time, at most 256 values.
        public var waveform: [UInt8]

        /// Creates the description of a voice message.
        public init(milliseconds: UInt32, waveform: [UInt8] = []) {
            self.milliseconds = milliseconds
            self.waveform = waveform
        }

        /// The wave form as text of at most `columns` characters, such as `▁▃▇▅▂`.
        public func bars(columns: Int) -> String {
            let bars = Array("▁▂▃▄▅▆▇█")
            let count = min(columns, waveform.count)
            return String(
                (0..<count).map { column in
                    let part = waveform[column * waveform.count / count..<(column + 1) * waveform.count / count]
                    return bars[Int(part.max() ?? 0) * bars.count / 256]
                })
        }
    }

    /// The name of the encrypted file on the nodes.
    public var id: FileID
    /// The key that opens it.
    public var key: FileKey
    /// The places of its chunks, and its length.
    public var layout: FileLayout
    /// The name that the sender gave it. It may contain anything.
    public var name: String
    /// Its media type; empty if unknown. The sender may lie.
    public var mediaType: String
    /// A small picture, at most 16 KiB; empty for none.
    public var preview: [UInt8]
    /// Set for a voice message.
    public var voice: Voice?

    /// A preview must leave room for the rest of the message.
    public static let previewBytesMax = 16 * 1024
    /// A wave form has one value for each column of a small picture.
    public static let waveformBytesMax = 256
    /// The longest name and the longest media type, in UTF-16 units, as browsers count. RFC 6838 allows media types of
    /// two names with 127 characters each.
    public static let textLengthMax = 255

    /// Creates a file.
    public init(
        id: FileID, key: FileKey, layout: FileLayout, name: String = "", mediaType: String = "", preview: [UInt8] = [],
        voice: Voice? = nil
    ) {
        self.id = id
        self.key = key
        self.layout = layout
        self.name = name
        self.mediaType = mediaType
        self.preview = preview
        self.voice = voice
    }

    /// Whether no field is longer than readers accept.
    public var isWithinLimits: Bool {
        name.utf16.count <= SharedFile.textLengthMax && mediaType.utf16.count <= SharedFile.textLengthMax
            && preview.count <= SharedFile.previewBytesMax
            && (voice?.waveform.count ?? 0) <= SharedFile.waveformBytesMax
    }
}
