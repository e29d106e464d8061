import RoostCore

/// A question from one node's shell to another's, or its answer. Only a peer that offers `questions` can read it.
public struct QuestionFrame: Equatable, Sendable {
    /// What the frame is.
    public enum Kind: UInt8, CaseIterable, Sendable {
        /// A question.
        case question = 0
        /// The answer.
        case answer = 1
        /// The node does not know the topic.
        case unknownTopic = 2
        /// The node has no answer now.
        case failure = 3
    }

    /// The longest topic.
    public static let topicBytesMax: Int = 32
    /// The longest body.
    public static let bodyBytesMax: Int = 256 * 1024

    /// What the frame is.
    public let kind: Kind
    /// An answer repeats that of its question.
    public let token: UInt64
    /// What the question is about; empty in an answer.
    public let topic: String
    /// Its format belongs to the topic.
    public let body: [UInt8]

    /// Makes a frame.
    public init(_ kind: Kind, token: UInt64, topic: String = "", body: [UInt8] = []) {
        (self.kind, self.token, self.topic, self.body) = (kind, token, topic, body)
    }

    init(from reader: inout ByteReader) throws(ByteReaderError) {
        guard let kind = Kind(rawValue: try reader.readByte()) else { throw .invalidValue(field: "question kind") }
        self.kind = kind
        token = try reader.readUInt64()
        topic = try reader.readText(limit: Self.topicBytesMax)
        body = try reader.readBytes(limit: Self.bodyBytesMax)
    }

    func write(to writer: inout ByteWriter) {
        writer.write(kind.rawValue)
        writer.writeFixed(token)
        writer.writeText(topic)
        writer.writeBytes(body)
    }
}
