import RoostCore

/// The owners of one slot in the ring record.
public struct SlotEntry: Equatable, Sendable {
    /// Starts at 1 and rises with every change of the slot's owners. It fences every request.
    public var version: SlotVersion
    /// The owners, as positions in the member list.
    public var owners: [UInt16]
    /// The next owners; empty when the slot does not move.
    public var next: [UInt16]
    /// The version at which the slot last continued without a majority of its owners, after an accepted loss; 0 for
    /// never.
    public var lossVersion: SlotVersion

    /// Creates an entry.
    public init(version: SlotVersion, owners: [UInt16], next: [UInt16] = [], lossVersion: SlotVersion = 0) {
        self.version = version
        self.owners = owners
        self.next = next
        self.lossVersion = lossVersion
    }
}
