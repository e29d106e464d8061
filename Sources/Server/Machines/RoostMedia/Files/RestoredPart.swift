import RoostCore
import RoostFiles

/// A part of a file on its way from a backup to a node. It carries the record, so the node keeps nothing between parts.
public struct RestoredPart: Sendable {
    /// The longest encoding.
    public static let bytesMax: Int = MediaFrame.headBytesMax + FileID.partBytes

    /// The file's record.
    public let record: StoredFile
    /// The number of the part, from 0.
    public let index: Int
    /// The content.
    public let bytes: [UInt8]

    /// The file.
    public var file: FileID { FileID(ofParts: record.digests) }

    /// Creates a part.
    public init(_ index: Int, of record: StoredFile, bytes: [UInt8]) {
        (self.record, self.index, self.bytes) = (record, index, bytes)
    }

    /// The part in bytes.
    public func encode() -> [UInt8] {
        var writer = ByteWriter()
        record.write(to: &writer)
        writer.writeCount(index)
        writer.writeRaw(bytes)
        return writer.bytes
    }

    /// Decodes a part, and compares it with its hash.
    public init(decoding encoded: [UInt8]) throws(ByteReaderError) {
        var reader = ByteReader(encoded)
        record = try StoredFile(from: &reader)
        index = try reader.readCount(limit: record.partCount)
        bytes = try reader.readRaw(reader.left)
        guard record.isPart(index, bytes) else { throw .invalidValue(field: "content") }
    }
}
