import RoostCore
import RoostRegisters
import RoostRing

/// Where groups continue. The values come from the clock, because a backup knows neither how far its cluster went on,
/// nor whether it was restored before.
extension Restoration {
    /// The start of 2020, in seconds since 1970.
    private static let firstSecond: UInt64 = 1_577_836_800
    /// Clients sign 32 bits of a version, and a number has 40. Half of each range stays free.
    private static let secondsMax: UInt64 = 1 << 31
    package static let numbersPerSecond: UInt64 = 256

    private var seconds: UInt64 {
        min(max(restoredAt.seconds, Restoration.firstSecond) - Restoration.firstSecond + 1, Restoration.secondsMax)
    }

    /// The version of the event `restored`, and so the stream of all memberships from the backup.
    package var groupVersion: GroupVersion { GroupVersion(clamping: seconds) }

    /// The number of that event.
    package var groupNumber: StreamNumber { StreamNumber(clamping: seconds * Restoration.numbersPerSecond) }

    /// The first generation of a sequence after a rewind. It is below 2^52, and no group counts a million in a second.
    package var groupGeneration: UInt64 { seconds << 20 }

    /// Whether a sequence may lack numbers that members know. It is asked only of a rewind.
    package func outdates(_ order: GroupOrder) -> Bool { order.generation < groupGeneration }
}
