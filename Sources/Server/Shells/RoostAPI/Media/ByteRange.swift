/// The part of a file that a `Range` header asks for (RFC 9110 section 14).
enum ByteRange: Equatable {
    /// The whole file. A header with several ranges, or one that is not understood, is ignored.
    case all
    /// These bytes.
    case part(Range<Int>)
    /// No byte of the range exists.
    case outside

    init(_ field: String?, length: Int) {
        self = .all
        guard let field, field.hasPrefix("bytes=") else { return }
        let ends = field.dropFirst(6).split(separator: "-", omittingEmptySubsequences: false)
        guard ends.count == 2 else { return }
        let (first, last) = (ByteRange.number(ends[0]), ByteRange.number(ends[1]))
        if ends[0].isEmpty, let last {
            self = last > 0 && length > 0 ? .part(max(0, length - last)..<length) : .outside
        } else if let first, ends[1].isEmpty || last.map({ $0 >= first }) == true {
            self = first < length ? .part(first..<min(length, (last ?? length - 1) + 1)) : .outside
        }
    }

    /// At most 18 digits, so that one can be added without an overflow.
    static func number(_ text: Substring) -> Int? {
        guard (1...18).contains(text.utf8.count),
            text.utf8.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) })
        else { return nil }
        return Int(text)
    }
}
