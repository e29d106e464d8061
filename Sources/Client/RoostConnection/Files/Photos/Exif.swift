/// The camera's record in a picture: a TIFF header and directories of entries of 12 bytes.
enum Exif {
    /// JPEG puts this before the record. Some programs do so in other formats too.
    static let prefix = "Exif\0\0"
    private static let orientationTag = 0x0112
    private static let positionTag: Int = 0x8825

    /// A record with the orientation of this one and nothing else; `nil` if the picture needs no turning.
    static func orientationOnly(_ record: [UInt8]) -> [UInt8]? {
        let tiff = record.has(prefix, at: 0) ? Array(record.dropFirst(prefix.utf8.count)) : record
        guard let orientation = value(of: orientationTag, in: tiff), (2...8).contains(orientation) else { return nil }
        let header: [UInt8] = [0x4D, 0x4D, 0, 42, 0, 0, 0, 8]
        // One entry: its tag, the type SHORT, one value. No further directory follows.
        let directory: [UInt8] = [0, 1, 0x01, 0x12, 0, 3, 0, 0, 0, 1, 0, UInt8(orientation), 0, 0, 0, 0, 0, 0]
        return header + directory
    }

    /// Whether a record points at a directory with a position.
    static func hasPosition(_ tiff: [UInt8]) -> Bool { value(of: positionTag, in: tiff) != nil }

    private static func value(of tag: Int, in tiff: [UInt8]) -> Int? {
        let isBigEndian = tiff.has("MM", at: 0)
        func number(_ offset: Int, _ length: Int) -> Int? {
            tiff.number(at: offset, bytes: length, isBigEndian: isBigEndian)
        }
        guard number(2, 2) == 42, let directory = number(4, 4), let count = number(directory, 2) else { return nil }
        for entry in stride(from: directory + 2, to: directory + 2 + 12 * count, by: 12)
        where number(entry, 2) == tag {
            // Type 4 is LONG, which some programs write.
            return number(entry + 8, number(entry + 2, 2) == 4 ? 4 : 2)
        }
        return nil
    }
}
