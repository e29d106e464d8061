import Foundation
import RoostAdmin
import RoostBackup
import RoostConnection
import RoostCore
import RoostNode
import RoostOverview

/// A cluster's changes, stamps and losses, over the admin port.
struct ClusterHistory: FollowedCluster {
    let admin: AdminClient
    /// The full name of the target.
    let target: String

    func facts() async throws -> ClusterFacts { try await ClusterRestoration(admin: admin).facts() }

    func changes(after cursor: [UInt8]) async throws -> ChangeRound {
        do {
            return try ChangeRound(decoding: await admin.post("/admin/v1/backup/changes", bytes: cursor))
        } catch ClientError.refused(_, _, code: "NOT_FOUND", _) {
            throw Refused("The node's release does not know --follow. Upgrade the nodes first.")
        }
    }

    func stamp(_ number: Int, at time: WallTime) async -> Bool {
        await post("/admin/v1/backup/stamp", number, time) == .present
    }

    func findStamp(_ number: Int, at time: WallTime?) async -> StampState {
        await post("/admin/v1/backup/find-stamp", number, time)
    }

    private func post(_ path: String, _ number: Int, _ time: WallTime?) async -> StampState {
        do {
            let body: [UInt8] = try await admin.post(path, json: BackupStamp(target: target, number: number, at: time))
            let answer: BackupStamp.Answer = try JSONDecoder().decode(BackupStamp.Answer.self, from: Data(body))
            if let failure = answer.failure { return .unknown(failure) }
            if answer.isStored == true { return .present }
            return .absent(isForgotten: answer.isStored == nil, unstampedAt: answer.unstampedAtMs ?? 0)
        } catch {
            return .unknown("\(error)")
        }
    }

    func recordOlderCopy(isCertain: Bool) async throws {
        let path: String = isCertain ? "/admin/v1/losses/older-copy" : "/admin/v1/losses/unchecked-backup"
        do {
            try await admin.post(path, json: [String: String]())
        } catch ClientError.refused(_, status: 404, _, _) {
            // Release 0.7 records no losses, and so no backup of it is deleted.
        }
    }

    func recordedLosses() async throws -> (open: [NotedLoss], keys: Set<String>) {
        do {
            let answer: LossesAnswer = try await admin.get("/admin/v1/losses", as: LossesAnswer.self)
            // That cause is listed only while it is open.
            let open: [NotedLoss] = answer.losses.filter { $0.cause != Loss.uncheckedRegion }.map { loss in
                var files = LostData()
                files.files = loss.lost.files
                return NotedLoss(key: loss.key, isOnlyFiles: !files.files.isEmpty && loss.lost == files)
            }
            return (open, Set((answer.losses + answer.accepted).map(\.key)))
        } catch ClientError.refused(_, status: 404, _, _) {
            return ([], [])
        }
    }

    func lossesFoundAt() async throws -> (open: WallTime, accepted: WallTime, rewind: WallTime) {
        func last(of losses: [Loss]) -> WallTime {
            losses.filter { $0.reach == .registers }.map(\.lastFoundAtMs).max() ?? 0
        }
        do {
            let answer: LossesAnswer = try await admin.get("/admin/v1/losses", as: LossesAnswer.self)
            return (
                last(of: answer.losses.filter(\.mayUndoChanges)), last(of: answer.accepted), answer.rewoundAtMs ?? 0
            )
        } catch ClientError.refused(_, status: 404, _, _) {
            return (0, 0, 0)
        }
    }
}
