import Foundation

/// Reads the two kinds of forms: `application/x-www-form-urlencoded`, and `multipart/form-data` of RFC 7578.
enum FormBody {
    struct Part: Sendable {
        let name: String
        /// `nil` unless the part is a file.
        let fileName: String?
        let content: Data
    }

    private static let partsMax: Int = 100
    private static let headBytesMax: Int = 8192

    static func fields(of form: some StringProtocol) throws -> [Part] {
        let pairs: [Substring.UTF8View] = Substring(form).utf8.split(separator: UInt8(ascii: "&"), maxSplits: partsMax)
        guard pairs.count <= partsMax else { throw BotRefusal.bad("the form has more than \(partsMax) fields") }
        return pairs.map { (pair: Substring.UTF8View) -> Part in
            let name: Substring.UTF8View = pair.prefix { $0 != UInt8(ascii: "=") }
            return Part(
                name: String(decoding: unescaped(name), as: UTF8.self), fileName: nil,
                content: unescaped(pair.dropFirst(name.count + 1)))
        }
    }

    /// A `%` without two digits stays, as in `curl -d "text=100%"`.
    private static func unescaped(_ text: Substring.UTF8View) -> Data {
        var (bytes, rest): (Data, ArraySlice<UInt8>) = (Data(), Array(text)[...])
        while let byte = rest.popFirst() {
            let digits: [Int] = rest.prefix(byte == UInt8(ascii: "%") ? 2 : 0).compactMap {
                Character(Unicode.Scalar($0)).hexDigitValue
            }
            if digits.count == 2 {
                bytes.append(UInt8(digits[0] * 16 + digits[1]))
                rest = rest.dropFirst(2)
            } else {
                bytes.append(byte == UInt8(ascii: "+") ? UInt8(ascii: " ") : byte)
            }
        }
        return bytes
    }

    static func parts(of body: Data, contentType: String) throws -> [Part] {
        let damaged: BotRefusal = .bad("the multipart body is damaged or cut off")
        guard let boundary = parameter("boundary", in: contentType), (1...70).contains(boundary.utf8.count) else {
            throw BotRefusal.bad("Content-Type names no boundary")
        }
        let delimiter: Data = Data("\r\n--\(boundary)".utf8)
        guard var rest = body.range(of: delimiter.dropFirst(2)).map({ body[$0.upperBound...] }) else { throw damaged }
        var parts: [Part] = []
        while !rest.starts(with: "--".utf8) {
            guard parts.count < partsMax else { throw BotRefusal.bad("the form has more than \(partsMax) fields") }
            guard let gap = rest.prefix(headBytesMax).range(of: Data("\r\n\r\n".utf8)),
                let end = rest[gap.upperBound...].range(of: delimiter)
            else { throw damaged }
            let head: [String] = String(decoding: rest[..<gap.lowerBound], as: UTF8.self).components(
                separatedBy: "\r\n")
            guard let disposition = head.first(where: { $0.lowercased().hasPrefix("content-disposition:") }),
                let name = parameter("name", in: disposition)
            else { throw damaged }
            // Browsers escape quotes with %, and aiohttp escapes all that is not ASCII.
            let fileName: String? = parameter("filename", in: disposition).map { $0.removingPercentEncoding ?? $0 }
            parts.append(Part(name: name, fileName: fileName, content: rest[gap.upperBound..<end.lowerBound]))
            rest = rest[end.upperBound...]
        }
        return parts
    }

    /// The value in `; name=value` or `; name="value"`. pyTelegramBotAPI has no quotes around a name with spaces.
    private static func parameter(_ name: String, in header: String) -> String? {
        let pattern: Regex<(Substring, Substring, Substring?, Substring?)> =
            /;\s*([\w*]+)=(?:"((?:[^"\\]|\\.)*)"|([^;]*[^;\s]|))/.matchingSemantics(.unicodeScalar)
        guard let match = header.matches(of: pattern).first(where: { $0.1.lowercased() == name }) else { return nil }
        return (match.2 ?? match.3).map { String($0).replacing(/\\(["\\])/) { $0.1 } }
    }
}
