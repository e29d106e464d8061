/// A WebP file: a RIFF header, then chunks of a type, a length, and the content with padding to an even length.
enum WebPFile {
    private static let keptTypes: Set<String> = ["VP8 ", "VP8L", "VP8X", "ALPH", "ANIM", "ANMF", "ICCP"]
    /// The first byte of a leading `VP8X` chunk announces the other chunks.
    private static let (exifFlag, xmpFlag): (UInt8, UInt8) = (0x08, 0x04)

    static func cleaned(_ bytes: [UInt8]) -> [UInt8]? {
        guard let total = bytes.number(at: 4, bytes: 4, isBigEndian: false), total + 8 <= bytes.count else {
            return nil
        }
        var chunks: [UInt8] = []
        var orientation: [UInt8]?
        var position = 12
        var hasPicture: Bool = false
        while position < total + 8 {
            guard let length = bytes.number(at: position + 4, bytes: 4, isBigEndian: false),
                position + length <= total
            else { return nil }
            let type = String(decoding: bytes[position..<position + 4], as: UTF8.self)
            let content = Array(bytes[position + 8..<position + 8 + length])
            if type == "VP8X", content.isEmpty { return nil }
            if keptTypes.contains(type) { chunks += chunk(type, content) }
            if ["VP8 ", "VP8L", "ANMF"].contains(type) { hasPicture = true }
            if type == "EXIF" { orientation = Exif.orientationOnly(content) }
            position += 8 + length + length % 2
        }
        if chunks.has("VP8X", at: 0) {
            chunks[8] &= ~(exifFlag | xmpFlag)
            if let orientation {
                chunks[8] |= exifFlag
                chunks += chunk("EXIF", orientation)
            }
        }
        return hasPicture ? chunk("RIFF", Array("WEBP".utf8) + chunks) : nil
    }

    static func chunk(_ type: String, _ content: [UInt8]) -> [UInt8] {
        var bytes = Array(type.utf8)
        bytes += [UInt8](bigEndian: content.count, bytes: 4).reversed()
        bytes += content
        if content.count % 2 == 1 { bytes.append(0) }
        return bytes
    }
}
