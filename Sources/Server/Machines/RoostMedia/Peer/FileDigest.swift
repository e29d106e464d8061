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
            writer.writeCount(places.lowerBound)
            writer.writeCount(places.count)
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
            let start: Int = try reader.readCount(limit: FileIndex.places.count)
            let count: Int = try reader.readCount(limit: FileIndex.places.count - start)
            self = .places(start..<start + count, try reader.readUInt64())
        }
    }
}
