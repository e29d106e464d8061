import Foundation

/// Any JSON. The Bot API takes each option in several shapes, and an alert has no fixed one.
enum JSONValue: Equatable, Sendable {
    case null
    case flag(Bool)
    case integer(Int64)
    case fraction(Double)
    case text(String)
    case list([JSONValue])
    case object([String: JSONValue])

    /// Each value takes far more memory than its bytes.
    private static let valuesMax: Int = 100_000

    /// `nil` if the bytes are no JSON, or may have too many values.
    init?(parsing data: Data) {
        let marks: Int = data.withUnsafeBytes { (bytes: UnsafeRawBufferPointer) -> Int in
            ",[{".utf8.reduce(0) { $0 + bytes.occurrences(of: $1) }
        }
        guard marks <= JSONValue.valuesMax else { return nil }
        do {
            self = try JSONDecoder().decode(JSONValue.self, from: data)
        } catch {
            return nil
        }
    }

    /// An object without the fields that have no value.
    init(fields: [String: JSONValue?]) { self = .object(fields.compactMapValues { $0 }) }

    subscript(name: String) -> JSONValue? {
        guard case .object(let fields) = self, fields[name] != .some(.null) else { return nil }
        return fields[name]
    }

    var text: String? { if case .text(let text) = self { text } else { nil } }
    var list: [JSONValue]? { if case .list(let list) = self { list } else { nil } }
    var fields: [String: JSONValue]? { if case .object(let fields) = self { fields } else { nil } }

    /// Some clients send numbers as strings.
    var integer: Int64? { if case .integer(let number) = self { number } else { text.flatMap { Int64($0) } } }

    func encoded() throws -> Data {
        let encoder: JSONEncoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return try encoder.encode(self)
    }
}

extension JSONValue: Codable {
    init(from decoder: any Decoder) throws {
        let container: any SingleValueDecodingContainer = try decoder.singleValueContainer()
        func read<Value: Decodable>(_ type: Value.Type) throws -> Value? {
            do {
                return try container.decode(type)
            } catch DecodingError.typeMismatch {
                return nil
            }
        }
        if container.decodeNil() {
            self = .null
        } else if let text = try read(String.self) {
            self = .text(text)
        } else if let flag = try read(Bool.self) {
            self = .flag(flag)
        } else if let number = try read(Double.self) {
            self = Int64(exactly: number).map(JSONValue.integer) ?? .fraction(number)
        } else if let list = try read([JSONValue].self) {
            self = .list(list)
        } else {
            self = .object(try container.decode([String: JSONValue].self))
        }
    }

    func encode(to encoder: any Encoder) throws {
        var container: any SingleValueEncodingContainer = encoder.singleValueContainer()
        switch self {
        case .null: try container.encodeNil()
        case .flag(let flag): try container.encode(flag)
        case .integer(let number): try container.encode(number)
        case .fraction(let number): try container.encode(number)
        case .text(let text): try container.encode(text)
        case .list(let list): try container.encode(list)
        case .object(let fields): try container.encode(fields)
        }
    }
}

extension UnsafeRawBufferPointer {
    /// This module is not optimized, so a loop over 50 MiB would take seconds.
    fileprivate func occurrences(of byte: UInt8) -> Int {
        var (found, offset): (Int, Int) = (0, 0)
        while offset < count, let start = baseAddress, let next = memchr(start + offset, Int32(byte), count - offset) {
            (found, offset) = (found + 1, start.distance(to: next) + 1)
        }
        return found
    }
}
