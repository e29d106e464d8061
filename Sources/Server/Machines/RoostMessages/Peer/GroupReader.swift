import RoostCore

/// A member's progress with the messages of a group, as known to an owner of the group.
public struct GroupReader: Equatable, Sendable {
    /// The member.
    public let user: Address
    /// Identifies the membership: the number of the stream on which the member receives the group's messages.
    public let since: GroupVersion
    /// The progress in the group's numbers, without what devices know of it.
    public var progress: ReceiptProgress

    /// Makes a reader.
    public init(user: Address, since: GroupVersion, progress: ReceiptProgress) {
        self.user = user
        self.since = since
        self.progress = progress
    }
}
