import RoostCore
import RoostLog

/// One node's disk: its log, its ring file and its boot counter. It survives restarts of the node.
package struct VirtualDisk {
    let log: VirtualLog
    /// The records of the log that are on stable storage.
    package var index = DiskIndex()
    /// The ring record, synced when it was written.
    var ring: [UInt8]?
    /// The node's last promise or vote for the next ring.
    var vote: [UInt8]?
    var boot: BootCounter = 0
    /// What the node remembers of the other nodes' incarnations.
    var knownIncarnations: [UInt8]?
    /// The node's address when the directory was last used.
    var address: String?
    /// The node must not serve with this directory any more.
    var isRefused = false
    /// Until this time every sync is slow.
    var slowUntil = Instant.zero
    /// The segment that is being emptied.
    var cleaning: UInt32?
    /// Segments that were damaged on purpose: all others must be readable.
    var rotten: Set<UInt32> = []
    /// Slots that are known to lack synced records, and are not restored yet.
    var damagedSlots: Set<Slot> = []
    /// The damage that the current incarnation has found.
    var damage = DamageIndex()

    /// Whether the disk lacks something, known to its node or not.
    var isHarmed: Bool { !damagedSlots.isEmpty || !log.unnoticedSegments.isEmpty }

    /// Whether the message is on stable storage, in bytes that can be read.
    func holdsWhole(_ message: DiskIndex.Message) -> Bool {
        index.holds(message) && (rotten.isEmpty || index.places(of: message).allSatisfy { log.isWhole($0) })
    }

    /// A copy of the whole directory.
    func copied() -> VirtualDisk {
        var copy = VirtualDisk(log: log.copied())
        copy.index = index
        copy.ring = ring
        copy.vote = vote
        copy.boot = boot
        copy.knownIncarnations = knownIncarnations
        copy.address = address
        copy.isRefused = isRefused
        copy.rotten = rotten
        return copy
    }
}
