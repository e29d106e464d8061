import RoostCore

extension ShardMachine {
    /// A shard's numbers for `status`.
    public struct Counts: Equatable, Sendable {
        /// Clients connected, authenticated or not.
        public var sessions = 0
        /// Messages that some device has not stored yet.
        public var pendingMessages = 0
        /// Total size of their bodies in bytes.
        public var pendingBytes = 0
        /// Messages that every device has stored, kept until the other owners confirm that.
        public var fullyAckedMessages = 0
        /// Messages that non-members wrote to groups and that were never delivered.
        public var strayMessages = 0
        /// Addresses whose home is being searched.
        public var homeSearches: Int = 0
        /// Users who are leaving for another region.
        public var homeMoves: Int = 0
        /// Mailboxes held here.
        public var mailboxes = 0
        /// Users' accounts held here.
        public var accounts = 0
        /// Those of them that are only on disk.
        public var idleAccounts = 0
        /// Those of them that are in memory.
        public var cachedAccounts = 0
        /// How often a user, group or claim was read back into memory since the start.
        public var loads = 0
        /// How often one left the memory.
        public var evictions = 0
        /// Operations waiting for a majority.
        public var operations = 0
        /// Receipts that the gateway had no room to keep for a repetition, since the start.
        public var forgottenReceipts: Int = 0
        /// Slots being copied to this node.
        public var slotsArriving = 0
        /// Slots with lost log data that has not been copied from other owners yet.
        public var slotsQuarantined = 0
        /// Slots still held here although other nodes own them now.
        public var obsoleteSlots = 0
        /// Bytes received in slot copies since the start.
        public var bytesCopied = 0

        /// Starts with all counts at zero.
        public init() {}
    }
}
