import RoostCore

/// A loss of unknown records on all owners that had them. Devices may be ahead of the cluster, which therefore goes on
/// as after a restore.
public struct Rewind: Equatable, Sendable {
    /// The cleaner moves waiting messages into new segments. Few wait for longer than this.
    private static let waitingDays: Int = 30

    private let now: WallTime
    private let since: WallTime

    /// `since` is the begin of the oldest damaged segment, if that is known.
    public init(at now: WallTime, since: WallTime? = nil) {
        (self.now, self.since) = (now, since ?? now)
    }

    /// Groups take their numbers from the time of a restoration, so that passes all known times, whatever the clock says.
    func restoration(after record: EpochRecord) -> Restoration {
        let known: WallTime = max(since, record.restoration?.restoredAt ?? 0, 0 + .days(1))
        let end: WallTime = max(now, known + .seconds(1))
        let day: UInt64 = TimeSpan.days(1).nanoseconds
        let days: UInt64 = min(
            end.since(since).nanoseconds / day + 1 + UInt64(Rewind.waitingDays), end.since(0).nanoseconds / day)
        return Restoration(
            origin: record.origin, generation: record.restoration?.generation ?? 1,
            backupAt: end - .days(Int(days)), restoredAt: end, isUnderWay: false)
    }

    static func isPossible(in version: ClusterVersion, after restoration: Restoration?) -> Bool {
        version >= EpochRecord.restorationVersion && restoration?.isUnderWay != true
    }
}
