import RoostCore

/// The start of an encoded ring record. Its layout never changes, so a program can tell a record of an unsupported
/// version from a damaged one.
public struct RecordHeader: Equatable, Sendable {
    /// The cluster's version, which determines the layout of the rest.
    public let clusterVersion: ClusterVersion
    /// The cluster that the record belongs to.
    public let clusterID: ClusterID

    /// Reads the header of an encoded record.
    public init(of bytes: [UInt8]) throws(RingError) {
        var reader = ByteReader(bytes)
        do throws(ByteReaderError) {
            self = try RecordHeader(from: &reader)
        } catch {
            throw .malformed(error)
        }
    }

    init(from reader: inout ByteReader) throws(ByteReaderError) {
        clusterVersion = try reader.readByte()
        clusterID = try reader.readUniqueID()
    }
}
