import RoostCore

/// The body of `POST /admin/v1/last-backup-run`: how a run of `roost backup` has ended.
package struct BackupRunReport: Codable, Equatable, Sendable {
    /// The same for a request that is repeated.
    package var id: String
    package var target: String
    /// Why it has saved nothing.
    package var failure: String?
    package var number: Int?
    package var bytes: UInt64?
    package var accounts: UInt64?
    /// What the backup lacks, in words and without names.
    package var lacks: String?
    package var warnings: [String]?
    package var isOnNodeDisk: Bool?
    /// Whether it only adds the warnings of `roost backup prune`.
    package var isPruning: Bool?

    package init(id: String, target: String) {
        (self.id, self.target) = (id, target)
    }
}

/// The latest run of `roost backup`, with what earlier ones add to it. Fields are only added, as optionals.
package struct BackupRunNote: Codable, Equatable, Sendable {
    /// A target that has taken a backup.
    private struct Place: Codable, Equatable, Sendable {
        let target: String
        /// Whether it was ever on another disk than the node's.
        let wasApart: Bool
    }

    private static let placesMax: Int = 8
    private static let warningsMax: Int = 5

    package let atMs: WallTime
    package private(set) var run: BackupRunReport
    /// The runs in a row that have failed.
    package let failures: Int
    /// Whether this is backup 1 in a target that has had backups.
    package let hasBegunAnew: Bool
    /// Whether the target is on the node's disk, and was on another one before.
    package let hasMovedToNodeDisk: Bool
    /// The latest first.
    private let places: [Place]

    /// `last` is the last success, which an earlier release may have noted.
    package init(_ report: BackupRunReport, at time: WallTime, after earlier: BackupRunNote?, last: LastBackup?) {
        let known: [Place] = earlier?.places ?? []
        let place: Place? = known.first { $0.target == report.target }
        let isSaved: Bool = report.failure == nil
        (atMs, run) = (time, report)
        failures = isSaved ? 0 : min(earlier?.failures ?? 0, 1 << 30) + 1
        hasBegunAnew = isSaved && report.number == 1 && (place != nil || last?.target == report.target)
        hasMovedToNodeDisk = report.isOnNodeDisk == true && place?.wasApart == true
        let own = Place(target: report.target, wasApart: report.isOnNodeDisk == false || place?.wasApart == true)
        places = isSaved ? Array(([own] + known.filter { $0.target != own.target }).prefix(Self.placesMax)) : known
        // A run that has saved nothing has mended nothing.
        if !isSaved, let warnings = earlier?.run.warnings { add(warnings: warnings) }
    }

    /// Puts the warnings of pruning before the run's own.
    package mutating func add(warnings: [String]) {
        let all: [String] = warnings + (run.warnings ?? []).filter { !warnings.contains($0) }
        run.warnings = Array(all.prefix(Self.warningsMax))
    }

    /// Why the target may not be the disk that the operator means.
    package var doubtOfTarget: String? {
        if hasMovedToNodeDisk { return "\(run.target) is now on the node's own disk" }
        return hasBegunAnew ? "\(run.target) has lost its earlier backups and begins anew" : nil
    }
}
