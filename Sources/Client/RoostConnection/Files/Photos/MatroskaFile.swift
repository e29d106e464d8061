/// A WebM or MKV file (RFC 9559): elements of an id, a length and the content.
///
/// Its index points at places, so tags, titles, dates, chapters and attachments become empty room of their size.
enum MatroskaFile {
    private struct Element {
        let id: Int
        let content: Int
        /// `nil` if a recorder has left it open.
        let length: Int?

        /// The leading zeros of an id and of a length tell their widths.
        init?(in bytes: [UInt8], at start: Int) {
            let place: Int = start + bytes[start].leadingZeroBitCount + 1
            guard place - start <= 4, place < bytes.count, bytes[place] > 0 else { return nil }
            let width: Int = bytes[place].leadingZeroBitCount + 1
            guard let id = bytes.number(at: start, bytes: place - start),
                let size = bytes.number(at: place, bytes: width)
            else { return nil }
            let mask: Int = 1 << (7 * width) - 1
            (self.id, content, length) = (id, place + width, size & mask == mask ? nil : size & mask)
        }
    }

    static let signature: [UInt8] = [0x1A, 0x45, 0xDF, 0xA3]

    private static let (cluster, track, trackType, codec): (Int, Int, Int, Int) = (0x1F43_B675, 0xAE, 0x83, 0x86)
    private static let room: UInt8 = 0xEC
    /// The segment, its information, the tracks, and each of them.
    private static let entered: Set<Int> = [0x1853_8067, 0x1549_A966, 0x1654_AE6B, track]
    /// The header, two indexes, the scale and the length of the time, the programs, and a cluster with its parts.
    private static let kept: Set<Int> = [
        0x1A45_DFA3, 0x114D_9B74, 0x1C53_BB6B, 0x2A_D7B1, 0x4489, 0x4D80, 0x5741, cluster, 0xE7, 0xA3, 0xA0,
    ]
    /// A track loses its name, its checksum and its empty room. A decoder may need anything else there.
    private static let remarks: Set<Int> = [0x536E, 0xBF, Int(room)]
    /// Each JPEG can have a camera's record, and the others wrap any coding.
    private static let refusedCodings: [String] = ["V_MJPEG", "V_MS", "V_QUICKTIME"]

    static func cleaned(_ bytes: [UInt8]) -> [UInt8]? {
        var output: [UInt8] = bytes
        var (position, trackEnd, hasMedia): (Int, Int, Bool) = (0, 0, false)
        while position < bytes.count {
            guard let element = Element(in: bytes, at: position) else { return nil }
            let isEntered: Bool = entered.contains(element.id) || element.id == cluster && element.length == nil
            guard let length = isEntered && element.id != track ? 0 : element.length,
                element.content + length <= bytes.count
            else { return nil }
            let end: Int = element.content + (isEntered ? 0 : length)
            // Only pictures and sound: drones write their position into subtitles.
            if element.id == trackType, ![1, 2].contains(bytes[end - 1]) { return nil }
            if element.id == codec, refusedCodings.contains(where: { bytes.has($0, at: element.content) }) {
                return nil
            }
            let isKept: Bool = position < trackEnd ? !remarks.contains(element.id) : kept.contains(element.id)
            if !isEntered, !isKept { output.replaceSubrange(position..<end, with: emptyRoom(end - position)) }
            if element.id == track { trackEnd = element.content + length }
            if element.id == cluster { hasMedia = true }
            position = end
        }
        return hasMedia && trackEnd > 0 ? output : nil
    }

    private static func emptyRoom(_ size: Int) -> [UInt8] {
        let width: Int = min(8, size - 1)
        let length: Int = size - 1 - width
        return [room] + [UInt8](bigEndian: 1 << (7 * width) | length, bytes: width)
            + [UInt8](repeating: 0, count: length)
    }
}
