/// A JPEG file: segments that begin with 0xFF, a marker and their length. Coded pixels follow each start of a scan.
enum JPEGFile {
    private static let (startOfImage, startOfScan, endOfImage): (UInt8, UInt8, UInt8) = (0xD8, 0xDA, 0xD9)
    private static let furtherPicturesMax: Int = 16

    /// What follows the end of the image goes too: phones append further pictures and videos there.
    static func cleaned(_ bytes: [UInt8]) -> [UInt8]? {
        var output = Array(bytes.prefix(2))
        var position = 2
        var (hasScan, isPhoto): (Bool, Bool) = (false, false)
        while position + 1 < bytes.count {
            guard bytes[position] == 0xFF else { return nil }
            let marker = bytes[position + 1]
            if marker == endOfImage {
                guard hasScan, !isFilm(bytes[(position + 2)...], behindPhoto: isPhoto) else { return nil }
                return output + [0xFF, endOfImage]
            }
            if marker == 0xE1 || marker == 0xE2 { isPhoto = true }
            guard marker != 0xFF else {
                position += 1
                continue
            }
            guard marker != startOfImage, let length = bytes.number(at: position + 2, bytes: 2), length >= 2,
                position + 2 + length <= bytes.count
            else { return nil }
            if let content = kept(of: Array(bytes[position + 4..<position + 2 + length]), marker: marker) {
                output += [0xFF, marker]
                output += [UInt8](bigEndian: content.count + 2, bytes: 2) + content
            }
            position += 2 + length
            guard marker == startOfScan else { continue }
            let end = endOfScan(in: bytes, from: position)
            output += bytes[position..<end]
            (position, hasScan) = (end, true)
        }
        // Viewers show a picture that is cut off as far as it goes. An editor may have appended its record.
        return hasScan && output.firstRange(of: Array("xmpmeta".utf8)) == nil ? output : nil
    }

    /// Whether frames of Motion JPEG follow, perhaps behind padding. A camera's photo may have a few further pictures.
    private static func isFilm(_ bytes: ArraySlice<UInt8>, behindPhoto: Bool) -> Bool {
        let padding: ArraySlice<UInt8> = bytes.prefix { $0 == 0 || $0 == 0xFF }
        guard padding.last == 0xFF, bytes.dropFirst(padding.count).first == startOfImage else { return false }
        let starts: Int = bytes.indices.dropLast(2).count { (index: Int) -> Bool in
            bytes[index] == 0xFF && bytes[index + 1] == startOfImage && bytes[index + 2] == 0xFF
        }
        return !behindPhoto || starts > furtherPicturesMax
    }

    private static func kept(of content: [UInt8], marker: UInt8) -> [UInt8]? {
        switch marker {
        case 0xE0 where content.has("JFIF\0", at: 0) && content.count >= 14:
            // The thumbnail may show what was cut out of the picture.
            return Array(content.prefix(12)) + [0, 0]
        case 0xE1 where content.has(Exif.prefix, at: 0):
            return Exif.orientationOnly(content).map { Array(Exif.prefix.utf8) + $0 }
        case 0xE2 where content.has("ICC_PROFILE\0", at: 0): return content
        case 0xEE where content.has("Adobe", at: 0): return Array(content.prefix(12))
        case 0xE0...0xEF, 0xFE: return nil
        default: return content
        }
    }

    /// Among coded pixels, only a zero or a restart marker follows 0xFF.
    private static func endOfScan(in bytes: [UInt8], from start: Int) -> Int {
        var position = start
        while position + 1 < bytes.count {
            if bytes[position] == 0xFF {
                let next = bytes[position + 1]
                if next != 0, next != 0xFF, next & 0xF8 != 0xD0 { return position }
            }
            position += 1
        }
        return bytes.count
    }
}
