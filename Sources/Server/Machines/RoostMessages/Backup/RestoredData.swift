import RoostCore

/// A part of a backup, for the owners of one slot. They merge it like another owner's copy, so it may be repeated.
public struct RestoredData: Equatable, Sendable {
    /// Messages of one stream.
    public struct Run: Equatable, Sendable {
        /// The mailbox.
        public let user: Address
        /// The stream and its messages.
        public var stream: GatewayReply.Fetched

        /// Makes a run.
        public init(user: Address, stream: GatewayReply.Fetched) { (self.user, self.stream) = (user, stream) }
    }

    /// Whole accounts, and the registers and marks of others.
    public var page: CopyPage
    /// Messages of accounts whose items came with this part or an earlier one.
    public var runs: [Run]

    /// Makes a part.
    public init(page: CopyPage = CopyPage(items: [], next: nil), runs: [Run] = []) {
        (self.page, self.runs) = (page, runs)
    }

    /// The addresses that an owner must have in memory.
    package var merged: [Address] { page.items.map(\.cursor.user) + runs.map(\.user) }

    package var bytes: Int { runs.flatMap(\.stream.messages).reduce(page.bytes) { $0 + $1.body.count + 32 } }
}
