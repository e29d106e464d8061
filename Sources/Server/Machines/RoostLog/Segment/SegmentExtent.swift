/// How much of a segment is known to have been written, whatever its file contains now.
public struct SegmentExtent: Equatable, Sendable {
    /// The length, which ends with a block.
    public var bytes: Int
    /// The number of records in these bytes; `nil` if it is unknown.
    public var records: Int?

    /// Creates a value.
    public init(bytes: Int, records: Int?) {
        self.bytes = bytes
        self.records = records
    }
}
