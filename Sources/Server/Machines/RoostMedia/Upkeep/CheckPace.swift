import RoostCore

/// How long a reading of files rests, so that users do not notice it.
public struct CheckPace: Sendable {
    /// For the search for damage: a third of a percent of a core, and 4 MiB in a second.
    public static let slow = CheckPace(restFactor: 300, bytesPerSecond: 4 << 20)
    /// For a file that waits for its repair.
    public static let brisk = CheckPace(restFactor: 4, bytesPerSecond: 64 << 20)

    /// A step counts as this many bytes at least. That covers a seek, and the work of other threads.
    private static let stepBytesMin: Int = 64 << 10
    /// Unused time is saved up to this much, so a few files need no rest.
    private static let savedMax = TimeSpan.seconds(20)

    private let restFactor: UInt64
    private let bytesPerSecond: Int
    /// When the rest for all steps so far would end without saved time.
    private var paidUntil = Instant.zero

    /// The rest after a step that has read `bytes`, and used a core for `work`.
    public mutating func rest(afterReading bytes: Int, work: TimeSpan, now: Instant) -> TimeSpan {
        let forDisk = TimeSpan(nanoseconds: UInt64(max(bytes, Self.stepBytesMin) * (1_000_000_000 / bytesPerSecond)))
        paidUntil = max(paidUntil, now) + max(forDisk, work * restFactor)
        return paidUntil.since(now + Self.savedMax)
    }
}
