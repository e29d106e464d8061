/// How much of another own device's history has arrived.
public struct TransferReport: Equatable, Sendable {
    /// The 16 bytes that name the transfer.
    public let id: [UInt8]
    /// The number of its messages that are here.
    public let messages: UInt64
    /// The number of its files that are here.
    public let files: UInt64
    /// How many of `messages` were not taken, because they were deleted only here.
    public let deleted: UInt64
    /// Empty at first, then `messages`, `files`, `full`, `done`, `expired` or `stopped`.
    public let state: String

    /// Creates a report.
    public init(id: [UInt8], messages: UInt64, files: UInt64, deleted: UInt64 = 0, state: String) {
        (self.id, self.messages, self.files, self.deleted, self.state) = (id, messages, files, deleted, state)
    }
}
