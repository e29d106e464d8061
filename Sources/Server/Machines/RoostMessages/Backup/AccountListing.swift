import RoostCore

/// A page of the accounts in one owner's copy of a slot.
public struct AccountListing: Equatable, Sendable {
    /// A user, group or claim with all its parts.
    public struct Entry: Equatable, Sendable {
        /// Its address.
        public let whole: Address
        /// A digest of everything that a copy would bring; 0 if that is nothing.
        public let digest: UInt64
        /// The size of its messages.
        public let messageBytes: UInt32

        /// Makes an entry.
        public init(whole: Address, digest: UInt64, messageBytes: UInt32) {
            (self.whole, self.digest, self.messageBytes) = (whole, digest, messageBytes)
        }
    }

    /// The accounts, by name.
    public let entries: [Entry]
    /// Whether the slot ends with them.
    public let isLast: Bool

    /// Makes a page.
    public init(entries: [Entry], isLast: Bool) { (self.entries, self.isLast) = (entries, isLast) }
}
