/// A kind of file in which cameras record the place, the time and themselves.
///
/// Pure. Cleaning keeps only the parts that are known to be needed for showing the picture, and changes no pixel.
package enum PhotoFormat: Sendable {
    case jpeg, png, webP, gif, wave
    /// WebM and MKV.
    case matroska
    /// HEIC, AVIF, MP4, M4A and MOV.
    case boxes
    /// JPEG XL, TIFF, raw pictures, AVI, the streams of MPEG, videos of an unknown brand or of none, and other sounds.
    case other

    /// How many bytes tell the format.
    package static let headBytes = 400

    /// Each letter stands for one byte, and a question mark for any.
    private static let otherHeads: [String] = [
        // TIFF, raw pictures and Photoshop.
        "II*\0", "MM\0*", "II+\0", "MM\0+", "IIRO", "IIRS", "IIU\0", "II\u{1A}\0", "FUJIFILMCCD-RAW", "FOVb", "\0MRM",
        "8BPS\0",
        // AVI, Windows Media, Flash, MXF, and the program streams of MPEG.
        "RIFF????AVI ", "0&\u{B2}u", "FLV\u{1}", "\u{6}\u{E}+4", "\0\0\u{1}\u{BA}",
        // The tag of MP3 and AAC, then Ogg, FLAC, AIFF, CAF and large WAV files.
        "ID3?\0", "OggS\0", "fLaC", "FORM????AIF", "caff\0", "RF64????WAVE", "BW64????WAVE",
        // WavPack, True Audio, Sun's AU, Wave64 and DSD.
        "wvpk???\0", "TTA1?\0", ".snd\0", "riff.\u{91}", "DSD \u{1C}\0",
    ]
    /// What follows 0xFF at the beginning of a frame of MP3 or AAC.
    private static let soundFrames: Set<UInt8> = [0xE2, 0xE3, 0xF0, 0xF1, 0xF2, 0xF3, 0xF8, 0xF9, 0xFA, 0xFB]

    /// The format of a file that begins with these bytes; `nil` if it is no photo, video or recording.
    package init?(head: [UInt8]) {
        if head.starts(with: [0xFF, 0xD8, 0xFF]) {
            self = .jpeg
        } else if head.starts(with: PNGFile.signature) {
            self = .png
        } else if head.has("RIFF", at: 0), head.has("WEBP", at: 8) {
            self = .webP
        } else if BoxFile.hasKnownBrand(head) {
            self = .boxes
        } else if head.has("GIF87a", at: 0) || head.has("GIF89a", at: 0) {
            self = .gif
        } else if head.has("RIFF", at: 0), head.has("WAVE", at: 8) {
            self = .wave
        } else if head.starts(with: MatroskaFile.signature) {
            self = .matroska
        } else if PhotoFormat.isOther(head) {
            self = .other
        } else {
            return nil
        }
    }

    private static func isOther(_ head: [UInt8]) -> Bool {
        if otherHeads.contains(where: { begins(head[...], with: $0) }) { return true }
        if begins(head.drop { $0 == 0 }, with: "ID3?\0") { return true }
        if head.count >= 2, head[0] == 0xFF, soundFrames.contains(head[1]) { return true }
        if ["ftyp", "JXL ", "moov", "mdat", "pnot"].contains(where: { head.has($0, at: 4) }) { return true }
        if head.first == 0, ["wide", "free", "skip", "jP  "].contains(where: { head.has($0, at: 4) }) { return true }
        // Three packets of a transport stream. A camcorder puts four bytes before each.
        return [[0, 188, 376], [4, 196, 388]].contains { (places: [Int]) -> Bool in
            // Each begins with a G. The flags and the low channel of the first tell it from a text.
            places.allSatisfy { head.has("G", at: $0) } && [0, 0x40].contains(head[places[0] + 1] & 0xFE)
        }
    }

    private static func begins(_ bytes: ArraySlice<UInt8>, with pattern: String) -> Bool {
        bytes.starts(with: pattern.unicodeScalars) { (byte: UInt8, letter: Unicode.Scalar) -> Bool in
            letter == "?" || letter == Unicode.Scalar(byte)
        }
    }

    /// The file without metadata, but with its orientation and colours; `nil` if it cannot be taken apart.
    package func cleaned(_ bytes: [UInt8]) -> [UInt8]? {
        switch self {
        case .jpeg: JPEGFile.cleaned(bytes)
        case .png: PNGFile.cleaned(bytes)
        case .webP: WebPFile.cleaned(bytes)
        case .gif: GIFFile.cleaned(bytes)
        case .wave: WaveFile.cleaned(bytes)
        case .matroska: MatroskaFile.cleaned(bytes)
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
