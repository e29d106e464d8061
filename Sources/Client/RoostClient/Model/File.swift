import Foundation
import RoostEncryption
import RoostFiles

extension RoostClient {
    /// The description of a file in a message. The sender chose every field.
    public struct File: Codable, Equatable, Sendable {
        /// The file's name. Never use it as a path.
        public let name: String
        /// The length in bytes.
        public let size: Int
        /// The media type; empty if it is unknown.
        public let mediaType: String
        /// A small picture; empty for none.
        public let preview: Data
        /// The length of a voice message; `nil` for other files.
        public let voiceMilliseconds: UInt32?
        /// The loudness of a voice message over time.
        public let waveform: [UInt8]

        init(_ file: SharedFile) {
            name = file.name
            size = file.layout.size
            mediaType = file.mediaType
            preview = Data(file.preview)
            voiceMilliseconds = file.voice?.milliseconds
            waveform = file.voice?.waveform ?? []
        }
    }
}
