import RoostCore
import RoostFiles

/// What one owner has, for another to compare with its ``FileIndex``.
public enum FileDigest: Equatable, Sendable {
    /// All files in some places.
    case places(Range<Int>, UInt64)
    /// One file.
    case file(FileID, UInt64)

    /// The most digests in one request.
    public static let countMax = 1024

    func write(to writer: inout ByteWriter) {
        switch self {
        case .places(let places, let value):
            writer.write(false)
            writer.write(places: places)
            writer.writeFixed(value)
        case .file(let file, let value):
            writer.write(true)
            writer.writeRaw(file.bytes)
            writer.writeFixed(value)
        }
    }

    init(from reader: inout ByteReader) throws(ByteReaderError) {
        if try reader.readBool() {
            self = .file(try reader.readFileID(), try reader.readUInt64())
        } else {
            self = .places(try reader.readPlaces(), try reader.readUInt64())
        }
    }
}

extension ByteWriter {
    mutating func write(places: Range<Int>) {
        writeCount(places.lowerBound)
        writeCount(places.count)
    }

    mutating func write(digests: [FileDigest]) {
        writeCount(digests.count)
        for digest in digests { digest.write(to: &self) }
    }
}

extension ByteReader {
    mutating func readPlaces() throws(ByteReaderError) -> Range<Int> {
        let start: Int = try readCount(limit: FileIndex.places.count)
        let count: Int = try readCount(limit: FileIndex.places.count - start)
        return start..<start + count
    }

    mutating func readDigests() throws(ByteReaderError) -> [FileDigest] {
        var digests: [FileDigest] = []
        for _ in 0..<(try readCount(limit: FileDigest.countMax)) { digests.append(try FileDigest(from: &self)) }
        return digests
    }
}
