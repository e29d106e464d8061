import RoostCore

/// A loss of unknown records on all owners that had them. Devices may be ahead of the cluster, which therefore goes on
/// as after a restore.
public struct Rewind: Equatable, Sendable {
    /// The cleaner moves waiting messages into new segments. Few wait for longer than this.
    private static let waitingDays: Int = 30

    private let foundAt: WallTime
    private let since: WallTime

    /// `since` is the begin of the oldest damaged segment, if that is known.
    public init(at now: WallTime, since: WallTime? = nil) {
        (foundAt, self.since) = (now, since ?? now)
    }

    /// Groups take their numbers from its time, so that time passes all known ones, whatever the clock says.
    func restoration(after record: EpochRecord) -> Restoration {
        let known: WallTime = max(since, record.restoration?.restoredAt ?? 0, 0 + .days(1))
        let end: WallTime = max(foundAt, known + .seconds(1))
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
