import Foundation

/// What `JSONDecoder` does not check. It takes the first of two fields with one name, where browsers take the last.
/// It also skips any bytes in a string that nobody asks for, so one ciphertext could easily be JSON under two keys.
enum StrictJSON {
    /// For the names of fields and types. Hashing or comparing a long run of combining marks takes quadratic time.
    static let nameLengthMax: Int = 256

    /// Also refuses UTF-16 and UTF-32, which the decoder would accept: they contain a zero byte.
    static func check(_ json: [UInt8]) throws {
        guard !json.contains(0), String(decoding: json, as: UTF8.self).utf8.elementsEqual(json) else {
            throw Refused(.format, "the content is not in UTF-8")
        }
        // The names in each open object.
        var objects: [Set<[UInt8]>] = []
        var lastString: ArraySlice<UInt8> = []
        var index: Int = 0
        while index < json.count {
            switch json[index] {
            case UInt8(ascii: "\""):
                lastString = try string(at: index, in: json)
                index = lastString.endIndex - 1
            case UInt8(ascii: "{"): objects.append([])
            case UInt8(ascii: "}"): _ = objects.popLast()
            case UInt8(ascii: ":"):
                let field: [UInt8] = try name(quoted: lastString)
                guard !objects.isEmpty, objects[objects.count - 1].insert(field).inserted else {
                    throw Refused(.format, "a field is there twice, or outside of an object")
                }
                lastString = []
            default: break
            }
            index += 1
        }
    }

    /// With its quotes.
    private static func string(at start: Int, in json: [UInt8]) throws(Refused) -> ArraySlice<UInt8> {
        var index: Int = start + 1
        while index < json.count, json[index] >= 0x20 {
            if json[index] == UInt8(ascii: "\"") { return json[start...index] }
            let isEscape: Bool = json[index] == UInt8(ascii: "\\")
            // The decoder skips the four digits unread. A backslash there would give it another end of the string.
            if isEscape, json[index...].starts(with: "\\u".utf8),
                json[index...].dropFirst(2).prefix(4).contains(UInt8(ascii: "\\"))
            {
                break
            }
            index += isEscape ? 2 : 1
        }
        throw Refused(.format, "a string has a control character, a broken escape or no end")
    }

    private static func name(quoted: ArraySlice<UInt8>) throws -> [UInt8] {
        let bytes: ArraySlice<UInt8> = quoted.dropFirst().dropLast()
        guard bytes.count <= nameLengthMax else { throw Refused(.format, "a field's name is too long") }
        guard bytes.contains(UInt8(ascii: "\\")) else { return Array(bytes) }
        return Array(try JSONDecoder().decode(String.self, from: Data(quoted)).utf8)
    }
}
