/// A GIF file: a header, then pictures and extensions. Their data come in pieces that each begin with their length.
enum GIFFile {
    private static let (picture, addition, end, timing): (UInt8, UInt8, UInt8, UInt8) = (0x2C, 0x21, 0x3B, 0xF9)
    /// The number of rounds, and the colours. XMP is the extension of an application too.
    private static let applications: [String] = ["NETSCAPE2.0", "ANIMEXTS1.0", "ICCRGBG1012"]

    static func cleaned(_ bytes: [UInt8]) -> [UInt8]? {
        func paletteBytes(_ place: Int) -> Int {
            bytes.number(at: place, bytes: 1).map { $0 & 0x80 == 0 ? 0 : 6 << ($0 & 7) } ?? 0
        }
        var position: Int = 13 + paletteBytes(10)
        var output: [UInt8] = Array(bytes.prefix(position))
        var hasPicture: Bool = false
        while position < bytes.count, bytes[position] != end {
            let (start, isPicture): (Int, Bool) = (position, bytes[position] == picture)
            guard isPicture || bytes[position] == addition else { return nil }
            position += isPicture ? 11 + paletteBytes(position + 9) : 2
            while position < bytes.count, bytes[position] > 0 { position += 1 + Int(bytes[position]) }
            position += 1
            guard position <= bytes.count else { return nil }
            let isKnown: Bool = bytes[start + 1] == 0xFF && applications.contains { bytes.has($0, at: start + 3) }
            if isPicture || isKnown || bytes[start + 1] == timing { output += bytes[start..<position] }
            if isPicture { hasPicture = true }
        }
        return hasPicture ? output + [end] : nil
    }
}
