import Foundation
import RoostFiles

/// Names a file inside a message: everything that a reader needs to load, check and open it.
public struct FileReference: Equatable, Sendable {
    /// The name of the encrypted file on the nodes.
    public var id: FileID
    /// The key that opens it.
    public var key: FileKey
    /// The places of its chunks, and its length.
    public var layout: FileLayout
    /// The name that the sender gave it. It may contain anything: use ``LocalName`` to save the file.
    public var name: String
    /// Its media type, such as `image/jpeg`; empty if unknown. The sender may lie.
    public var mediaType: String
    /// A small picture that the sender's app made, at most ``previewBytesMax`` bytes; empty for none.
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

    /// Creates a reference.
    public init(
        id: FileID, key: FileKey, layout: FileLayout, name: String, mediaType: String = "", preview: [UInt8] = [],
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
        name.utf16.count <= FileReference.textLengthMax && mediaType.utf16.count <= FileReference.textLengthMax
            && preview.count <= FileReference.previewBytesMax
            && (voice?.waveform.count ?? 0) <= FileReference.waveformBytesMax
    }
}

extension FileReference: Codable {
    private enum Field: String, CodingKey {
        case id, key, size, name, mediaType, preview, durationMs, waveform
    }

    /// Decodes the fields of a payload. Missing optional fields are empty.
    public init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: Field.self)
        func fail(_ field: Field, _ reason: String) -> DecodingError {
            .dataCorruptedError(forKey: field, in: fields, debugDescription: reason)
        }
        guard let id = FileID(Array(try fields.decode(Data.self, forKey: .id))) else {
            throw fail(.id, "not an id")
        }
        guard let key = FileKey(Array(try fields.decode(Data.self, forKey: .key))) else {
            throw fail(.key, "not a key")
        }
        // JSON numbers cannot hold 64 bits.
        let text = try fields.decode(String.self, forKey: .size)
        guard let size = Int(text), text == String(size), let layout = FileLayout(size: size) else {
            throw fail(.size, "not a length")
        }
        let milliseconds = try fields.decodeIfPresent(UInt32.self, forKey: .durationMs)
        let waveform = Array(try fields.decodeIfPresent(Data.self, forKey: .waveform) ?? Data())
        self.init(
            id: id, key: key, layout: layout,
            name: try fields.decodeIfPresent(String.self, forKey: .name) ?? "",
            mediaType: try fields.decodeIfPresent(String.self, forKey: .mediaType) ?? "",
            preview: Array(try fields.decodeIfPresent(Data.self, forKey: .preview) ?? Data()),
            voice: milliseconds.map { Voice(milliseconds: $0, waveform: waveform) })
        guard isWithinLimits else { throw fail(.preview, "a field is too long") }
    }

    /// Encodes the fields of a payload and leaves out those that are empty.
    public func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: Field.self)
        try fields.encode(Data(id.bytes), forKey: .id)
        try fields.encode(Data(key.bytes), forKey: .key)
        try fields.encode(String(layout.size), forKey: .size)
        if !name.isEmpty { try fields.encode(name, forKey: .name) }
        if !mediaType.isEmpty { try fields.encode(mediaType, forKey: .mediaType) }
        if !preview.isEmpty { try fields.encode(Data(preview), forKey: .preview) }
        guard let voice else { return }
        try fields.encode(voice.milliseconds, forKey: .durationMs)
        if !voice.waveform.isEmpty { try fields.encode(Data(voice.waveform), forKey: .waveform) }
    }
}
