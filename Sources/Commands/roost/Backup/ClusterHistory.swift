import Foundation
import RoostAdmin
import RoostBackup
import RoostConnection
import RoostCore
import RoostNode
import RoostOverview

/// A cluster's changes, stamps and losses, over the admin port.
struct ClusterHistory: FollowedCluster {
    /// What the overview says of backups.
    struct Notes: Decodable {
        let backup: LastBackup?
        let follower: FollowerNote?
    }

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

    func stamp(_ number: Int, at time: WallTime, after previous: WallTime?) async -> Bool {
        let stamp: BackupStamp = BackupStamp(target: target, number: number, at: time, after: previous)
        return await post("/admin/v1/backup/stamp", stamp).isStored == true
    }

    func findStamp(_ number: Int, at time: WallTime?) async -> StampState {
        let answer: BackupStamp.Answer = await find(BackupStamp(target: target, number: number, at: time))
        if let failure = answer.failure { return .unknown(failure) }
        if answer.isStored == true { return .present }
        return .absent(isForgotten: answer.isStored == nil, unstampedAt: answer.unstampedAtMs ?? 0)
    }

    func placeOfSuccessor(of index: BackupIndex) async -> BackupPlace? {
        let next: BackupStamp = BackupStamp(target: target, number: index.number + 1, at: nil, after: index.time)
        return await find(next).isSamePlace.map { $0 ? .here : .elsewhere }
    }

    func notes() async throws -> Notes { try await admin.get("/admin/v1/overview?names=no", as: Notes.self) }

    func lastHead() async throws -> (at: WallTime, after: WallTime, place: BackupPlace)? {
        guard let note = try await notes().follower, let head = note.head else { return nil }
        return (head.atMs, head.afterMs, note.target == target ? .here : .elsewhere)
    }

    func stamp(_ former: FormerCluster) async {
        _ = await post("/admin/v1/backup/stamp", BackupStamp(target: "\(former.id)", number: 0, at: former.savedUntil))
    }

    func timeSeen(of former: UniqueID) async throws -> WallTime? {
        let answer: BackupStamp.Answer = await find(BackupStamp(target: "\(former)", number: 0, at: nil))
        if let failure = answer.failure { throw Refused(failure) }
        return answer.atMs
    }

    private func find(_ stamp: BackupStamp) async -> BackupStamp.Answer {
        await post("/admin/v1/backup/find-stamp", stamp)
    }

    private func post(_ path: String, _ stamp: BackupStamp) async -> BackupStamp.Answer {
        do {
            return try JSONDecoder().decode(BackupStamp.Answer.self, from: Data(await admin.post(path, json: stamp)))
        } catch {
            return .failed("\(error)")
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

    func lossHistory() async throws -> LossHistory {
        func last(of losses: [Loss]) -> WallTime {
            losses.filter { $0.reach == .registers }.map(\.lastFoundAtMs).max() ?? 0
        }
        do {
            let answer: LossesAnswer = try await admin.get("/admin/v1/losses", as: LossesAnswer.self)
            var history = LossHistory()
            history.openAt = last(of: answer.losses.filter(\.mayUndoChanges))
            (history.acceptedAt, history.rewoundAt) = (last(of: answer.accepted), answer.rewoundAtMs ?? 0)
            history.keys = Set((answer.losses + answer.accepted).map(\.key))
            return history
        } catch ClientError.refused(_, status: 404, _, _) {
            return LossHistory()
        }
    }
}
