import Foundation
import RoostFiles

/// The body of a message: a text, and perhaps a payload that apps show in its place.
///
/// A client that does not know payloads, or this one, shows the text. The bytes are the text, a zero byte, the version
/// 1, and the payload as a JSON object with `type`. Without a payload they are only the text.
public struct MessageBody: Equatable, Sendable {
    /// A text for clients that cannot show the payload.
    public var text: String
    /// `nil` for an ordinary text.
    public var payload: Payload?

    /// What a message holds besides text.
    public enum Payload: Equatable, Sendable {
        /// A file.
        case file(FileReference)
        /// The reader of a file asks its sender to upload it again: the nodes no longer have it.
        case fileRequest(FileID)
        /// The requested file can be loaded again, or is gone for good.
        case fileAnswer(FileID, isThere: Bool)
        /// Made by a newer app, or invalid.
        case unknown
    }

    /// The bytes between text and payload. Nobody types a zero byte.
    private static let separator: [UInt8] = [0, 1]

    /// Creates a body.
    public init(text: String, payload: Payload? = nil) {
        self.text = text
        self.payload = payload
    }

    /// Parses the body of a message. Any bytes are a valid body.
    public init(_ bytes: [UInt8]) {
        guard let end = bytes.firstIndex(of: MessageBody.separator[0]) else {
            self.init(text: String(decoding: bytes, as: UTF8.self))
            return
        }
        let text = String(decoding: bytes[..<end], as: UTF8.self)
        guard bytes[end...].starts(with: MessageBody.separator) else {
            self.init(text: text, payload: .unknown)
            return
        }
        self.init(text: text, payload: MessageBody.payload(Data(bytes[(end + MessageBody.separator.count)...])))
    }

    /// The bytes to send; `nil` if the text holds a zero byte, or the payload is ``Payload/unknown``.
    public var bytes: [UInt8]? {
        let text = Array(self.text.utf8)
        guard !text.contains(0) else { return nil }
        guard let payload else { return text }
        let encoder = JSONEncoder()
        // The same payload always has the same bytes.
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        do {
            guard let json = try MessageBody.json(payload, encoder) else { return nil }
            return text + MessageBody.separator + json
        } catch {
            preconditionFailure("a payload could not be encoded: \(error)")
        }
    }

    // MARK: JSON

    private enum Kind: String, Codable {
        case file
        case fileRequest = "file request"
        case fileAnswer = "file answer"
    }

    private struct Typed<Fields: Encodable>: Encodable {
        let type: Kind
        let fields: Fields

        private enum Field: CodingKey { case type }

        func encode(to encoder: any Encoder) throws {
            var container = encoder.container(keyedBy: Field.self)
            try container.encode(type, forKey: .type)
            try fields.encode(to: encoder)
        }
    }

    private struct Head: Decodable {
        let type: Kind
    }

    private struct Request: Codable {
        let id: Data
        /// Only in an answer.
        var gone: Bool?
    }

    private static func json(_ payload: Payload, _ encoder: JSONEncoder) throws -> Data? {
        switch payload {
        case .file(let reference): try encoder.encode(Typed(type: .file, fields: reference))
        case .fileRequest(let id): try encoder.encode(Typed(type: .fileRequest, fields: Request(id: Data(id.bytes))))
        case .fileAnswer(let id, let isThere):
            try encoder.encode(
                Typed(type: .fileAnswer, fields: Request(id: Data(id.bytes), gone: isThere ? nil : true)))
        case .unknown: nil
        }
    }

    private static func payload(_ json: Data) -> Payload {
        let decoder = JSONDecoder()
        do {
            switch try decoder.decode(Head.self, from: json).type {
            case .file: return .file(try decoder.decode(FileReference.self, from: json))
            case .fileRequest:
                let request = try decoder.decode(Request.self, from: json)
                return FileID(Array(request.id)).map { .fileRequest($0) } ?? .unknown
            case .fileAnswer:
                let answer = try decoder.decode(Request.self, from: json)
                return FileID(Array(answer.id)).map { .fileAnswer($0, isThere: answer.gone != true) } ?? .unknown
            }
        } catch {
            return .unknown
        }
    }
}
