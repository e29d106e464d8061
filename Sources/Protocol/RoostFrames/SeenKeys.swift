/// The device chains for which a client has encrypted a message, by their lengths.
public struct SeenKeys: Equatable, Sendable {
    /// The number of entries in the chain of the sender.
    public var own: UInt32
    /// The number of entries in the chain of the recipient, or the version of a group's member list.
    public var other: UInt32

    /// Creates the lengths of two chains.
    public init(own: UInt32, other: UInt32) {
        self.own = own
        self.other = other
    }
}
