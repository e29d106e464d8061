/// A kind of file in which cameras record the place, the time and themselves.
///
/// Pure. Cleaning keeps only the parts that are known to be needed for showing the picture, and changes no pixel.
package enum PhotoFormat: Sendable {
    case jpeg, png, webP
    /// HEIC, AVIF, MP4 and MOV.
    case boxes
    /// JPEG XL, TIFF, raw pictures, and videos of an unknown brand or of none.
    case other

    /// How many bytes tell the format.
    package static let headBytes = 16

    /// The format of a file that begins with these bytes; `nil` if it is no photo and no video.
    package init?(head: [UInt8]) {
        if head.starts(with: [0xFF, 0xD8, 0xFF]) {
            self = .jpeg
        } else if head.starts(with: PNGFile.signature) {
            self = .png
        } else if head.has("RIFF", at: 0), head.has("WEBP", at: 8) {
            self = .webP
        } else if BoxFile.hasKnownBrand(head) {
            self = .boxes
        } else if head.has("ftyp", at: 4) && !head.has("M4A ", at: 8) || head.has("JXL ", at: 4)
            || ["II*\0", "MM\0*", "IIRO", "IIU\0", "FUJIFILMCCD-RAW"].contains(where: { head.has($0, at: 0) })
            || ["moov", "mdat", "pnot"].contains(where: { head.has($0, at: 4) }) || head.has("\0\0\0\u{8}wide", at: 0)
        {
            self = .other
        } else {
            return nil
        }
    }

    /// The file without metadata, but with its orientation and colours; `nil` if it cannot be taken apart.
    package func cleaned(_ bytes: [UInt8]) -> [UInt8]? {
        switch self {
        case .jpeg: JPEGFile.cleaned(bytes)
        case .png: PNGFile.cleaned(bytes)
        case .webP: WebPFile.cleaned(bytes)
        case .boxes: BoxFile.cleaned(bytes)
        case .other: nil
        }
    }
}

extension [UInt8] {
    func has(_ text: String, at offset: Int) -> Bool { dropFirst(offset).starts(with: text.utf8) }

    /// An unsigned number; `nil` beyond the end. One of eight bytes can be negative.
    func number(at offset: Int, bytes length: Int, isBigEndian: Bool = true) -> Int? {
        guard offset + length <= count else { return nil }
        let digits = self[offset..<offset + length]
        return (isBigEndian ? Array(digits) : digits.reversed()).reduce(0) { $0 << 8 | Int($1) }
    }

    init(bigEndian number: Int, bytes length: Int) {
        self = (0..<length).reversed().map { UInt8(truncatingIfNeeded: number >> (8 * $0)) }
    }
}
