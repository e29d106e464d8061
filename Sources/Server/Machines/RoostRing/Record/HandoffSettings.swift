import RoostCore

/// The settings for moving slots, decided for the whole cluster.
///
/// The defaults are those of a new cluster.
public struct HandoffSettings: Equatable, Sendable {
    /// Whether no further slot starts to move. Slots that are already moving arrive.
    public var isPaused: Bool = false
    /// The most bytes per second that a node receives as copies from other nodes; 0 for no limit.
    public var bytesPerSecondMax: UInt64 = 64 * 1024 * 1024
    /// The number of replicas that had to move when the last change was decided: the total for progress reports.
    public var planned: UInt32 = 0

    /// The number of slots that may move at once: 32 of 1024. It is low because writes to a moving slot wait for an
    /// additional owner.
    public static func slotsMax(of slotCount: SlotCount) -> Int {
        max(1, slotCount.value / 32)
    }
}
