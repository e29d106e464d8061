/// How far a reader has got with a stream, as reported to the sender's devices and confirmed by them.
public struct StreamReceipt: Equatable, Sendable {
    /// The reader.
    public var reader: Address
    /// The stream: the sender's device and its number.
    public var key: StreamKey
    /// The number up to which a device of the reader has stored the stream.
    public var deliveredUpTo: StreamNumber
    /// The number up to which the reader has read the stream.
    public var readUpTo: StreamNumber
    /// Messages that expired before any device of the reader had stored them.
    public var expired: NumberRuns

    /// Creates a receipt.
    public init(
        reader: Address, key: StreamKey, deliveredUpTo: StreamNumber, readUpTo: StreamNumber,
        expired: NumberRuns = NumberRuns()
    ) {
        self.reader = reader
        self.key = key
        self.deliveredUpTo = deliveredUpTo
        self.readUpTo = readUpTo
        self.expired = expired
    }
}
