/// How much of another own device's history has arrived.
public struct TransferReport: Equatable, Sendable {
    /// The 16 bytes that name the transfer.
    public let id: [UInt8]
    /// The number of its messages that are here.
    public let messages: UInt64
    /// The number of its files that are here.
    public let files: UInt64
    /// Empty at first, then `messages`, `files`, `full`, `done` or `expired`.
    public let state: String

    /// Creates a report.
    public init(id: [UInt8], messages: UInt64, files: UInt64, state: String) {
        (self.id, self.messages, self.files, self.state) = (id, messages, files, state)
    }
}
