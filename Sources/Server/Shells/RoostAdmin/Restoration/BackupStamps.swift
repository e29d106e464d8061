import Hummingbird
import RoostAPI
import RoostCore
import RoostRegisters

/// A run leaves a stamp in the cluster after it has read everything. So data with the stamp descends from that backup.
package struct BackupStamp: Codable, Equatable, Sendable {
    /// Whether the cluster has a stamp.
    package struct Answer: Codable, Sendable {
        /// `nil` if it is too old to be remembered.
        package var isStored: Bool?
        /// When a release that leaves no stamps has last reported a backup.
        package var unstampedAtMs: WallTime?
        /// The time in the last stamp that matches.
        package var atMs: WallTime?
        /// Whether that stamp has the number and the target of the question.
        package var isSamePlace: Bool?
        /// A refusal would be repeated, and a backup must not wait for a full disk.
        package var failure: String?

        package static func failed(_ reason: String) -> Answer { Answer(failure: reason) }
    }

    /// A hash of the target's name and the backup's number, which outlast the index.
    let place: UInt32
    /// The time of the backup, which outlasts a move of the target; `nil` in a question if the index is lost.
    let atMs: WallTime?
    /// The time of the backup before it in its target; `nil` until the run has written its index.
    let afterMs: WallTime?

    package init(target: String, number: Int, at time: WallTime?, after previous: WallTime? = nil) {
        place = SHA256.hash(Array("\(number) \(target)".utf8)).prefix(4).reduce(0) { $0 << 8 | UInt32($1) }
        (atMs, afterMs) = (time, previous)
    }

    fileprivate func answers(_ question: BackupStamp) -> Bool {
        if let time = question.atMs { return atMs == time }
        if let previous = question.afterMs { return afterMs == previous }
        return place == question.place
    }
}

/// The admin resources that store and find stamps.
struct BackupStamps: AdminFeature {
    private struct Record: ClusterRecord {
        static let kind: StoredKind = .lastBackup
        /// Those of all targets, the oldest first.
        let stamps: [BackupStamp]
    }

    private static let key: String = "stamps"
    /// Hourly runs leave room for a monthly one to another target.
    private static let countMax: Int = 800

    let registers: any RegisterService
    let notes: ClusterNotes

    func add(to router: Router<ResourceContext>) {
        router.answer(post: "/admin/v1/backup/stamp") { (stamp: BackupStamp) in await answer(stamp, by: store) }
        router.answer(post: "/admin/v1/backup/find-stamp") { (stamp: BackupStamp) in await answer(stamp, by: find) }
    }

    private func answer(
        _ stamp: BackupStamp, by work: (BackupStamp) async throws -> BackupStamp.Answer
    ) async -> BackupStamp.Answer {
        do {
            return try await work(stamp)
        } catch {
            return .failed((error as? Denial)?.text ?? "\(error)")
        }
    }

    private func store(_ stamp: BackupStamp) async throws -> BackupStamp.Answer {
        try await registers.update(Record.self, key: Self.key) { record in
            let others: [BackupStamp] = record?.stamps.filter { ($0.place, $0.atMs) != (stamp.place, stamp.atMs) } ?? []
            record = Record(stamps: others.suffix(Self.countMax - 1) + [stamp])
        }
        return BackupStamp.Answer(isStored: true)
    }

    private func find(_ stamp: BackupStamp) async throws -> BackupStamp.Answer {
        let stamps: [BackupStamp] = try await registers.record(Record.self, key: Self.key)?.stamps ?? []
        let matches: [BackupStamp] = stamps.filter { $0.answers(stamp) }
        if let found = matches.last(where: { $0.place == stamp.place }) ?? matches.last {
            return BackupStamp.Answer(isStored: true, atMs: found.atMs, isSamePlace: found.place == stamp.place)
        }
        // Stamps come in the order in which the runs have ended, and by the clocks of several hosts.
        let middle: WallTime? = stamps.count < Self.countMax ? nil : stamps[Self.countMax / 2].atMs
        let isOld: Bool = (stamp.atMs ?? 0) < (middle ?? 0)
        return BackupStamp.Answer(isStored: isOld ? nil : false, unstampedAtMs: try await notes.unstampedAt())
    }
}
