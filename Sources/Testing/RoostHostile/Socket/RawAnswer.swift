import Foundation

/// The answer to an HTTP request, parsed by hand from a ``RawSocket``.
package struct RawAnswer: Sendable {
    package let status: Int
    /// The header fields by their names in lower case.
    package let fields: [String: String]
    package let body: [UInt8]

    /// The `code` of the node's error object; `nil` if there is none.
    package var code: String? {
        struct Refusal: Decodable {
            struct Reason: Decodable { let code: String }
            let error: Reason
        }
        do {
            return try JSONDecoder().decode(Refusal.self, from: Data(body)).error.code
        } catch {
            return nil
        }
    }

    /// Removes one complete answer from the front of `bytes`; `nil` while it is incomplete.
    static func take(from bytes: inout [UInt8]) -> RawAnswer? {
        let end: [UInt8] = [13, 10, 13, 10]
        guard let blank = bytes.firstRange(of: end) else { return nil }
        let lines = String(decoding: bytes[..<blank.lowerBound], as: UTF8.self).split(separator: "\r\n")
        let status = lines.first?.split(separator: " ").dropFirst().first.flatMap { Int($0) } ?? 0
        var fields: [String: String] = [:]
        for line in lines.dropFirst() {
            let name = line.prefix { $0 != ":" }
            fields[name.lowercased()] = String(line.dropFirst(name.count + 1).drop { $0 == " " })
        }
        let bodyEnd = blank.upperBound + (fields["content-length"].flatMap { Int($0) } ?? 0)
        guard bytes.count >= bodyEnd else { return nil }
        defer { bytes.removeFirst(bodyEnd) }
        return RawAnswer(status: status, fields: fields, body: Array(bytes[blank.upperBound..<bodyEnd]))
    }
}

extension RawSocket {
    private static let answerMilliseconds: Int64 = 10_000

    /// Reads one complete answer; `nil` when the connection has ended, or after ten seconds without data.
    package func answer() async -> RawAnswer? {
        var left: [UInt8] = []
        return await answer(&left)
    }

    /// Reads the next of several answers. `left` keeps the bytes after it.
    package func answer(_ left: inout [UInt8]) async -> RawAnswer? {
        while true {
            if let answer = RawAnswer.take(from: &left) { return answer }
            guard let more = await receive(within: RawSocket.answerMilliseconds), !more.isEmpty else { return nil }
            left += more
        }
    }
}
