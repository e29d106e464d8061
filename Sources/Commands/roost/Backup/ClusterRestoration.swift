import Foundation
import RoostAdmin
import RoostBackup
import RoostConnection
import RoostCore
import RoostOverview

/// The cluster as a whole, over the admin port.
struct ClusterRestoration: BackupCluster {
    let admin: AdminClient
    /// The number of waiting nodes that form the new cluster; `nil` if it exists already.
    var expect: Int?
    /// Their number of slots; `nil` for that of the backup.
    var slots: Int?
    /// Whether a region serves without the others.
    var isAlone: Bool = false
    /// Whether people stay out after the restore.
    var staysClosed: Bool = false
    /// Whether the restore adds saved changes.
    var hasChanges: Bool = false
    var observer: (any BackupObserver)?

    func facts() async throws -> ClusterFacts {
        let answer: ClusterFactsAnswer = try await Self.supported {
            try await admin.get("/admin/v1/backup/cluster", as: ClusterFactsAnswer.self)
        }
        guard let cluster = UniqueID(answer.cluster), let origin = UniqueID(answer.origin) else {
            throw Refused("The answer names no cluster. Check that --node is a node's admin port.")
        }
        return ClusterFacts(
            cluster: cluster, origin: origin, generation: answer.generation, slots: answer.slots,
            clusterVersion: answer.clusterVersion)
    }

    func losses() async -> ClusterLosses {
        let answer: LossesAnswer
        do {
            answer = try await admin.get("/admin/v1/losses", as: LossesAnswer.self)
        } catch ClientError.refused(_, status: 404, _, _) {
            return .unknown("the node's release records no losses. Upgrade it, or use roost backup prune --force")
        } catch {
            return .unasked("\(error)")
        }
        guard answer.losses.isEmpty else {
            let lost: [LostData] = answer.losses.map(\.lost)
            // That cause is listed only while it is open.
            let noted: [NotedLoss] = answer.losses.filter { $0.cause != Loss.uncheckedRegion }.map { loss in
                var files = LostData()
                files.files = loss.lost.files
                return NotedLoss(key: loss.key, isOnlyFiles: !files.files.isEmpty && loss.lost == files)
            }
            return .open(
                BackupGaps(
                    accounts: Set(lost.flatMap(\.accounts)), files: Set(lost.flatMap(\.files)),
                    hasUnknown: lost.contains { $0.holdsAllNames || !$0.unknownSlots.isEmpty }), noted: noted)
        }
        guard !answer.isComplete else { return .absent }
        let doubts: [String] = answer.doubts
        return .unknown(doubts.isEmpty ? "see roost losses" : doubts.joined(separator: ", "))
    }

    func recordLoss(of gaps: BackupGaps) async throws -> Bool {
        // The record takes fewer names than these requests have, and then notes that there are more.
        let (requestsMax, namesMax): (Int, Int) = (20, 100)
        let (accounts, files): ([String], [String]) = (gaps.accounts.sorted(), gaps.files.sorted())
        do {
            for start in stride(from: 0, to: max(1, accounts.count, files.count), by: namesMax).prefix(requestsMax) {
                let part = BackupGaps(
                    accounts: Set(accounts.dropFirst(start).prefix(namesMax)),
                    files: Set(files.dropFirst(start).prefix(namesMax)), hasUnknown: gaps.hasUnknown)
                try await admin.post("/admin/v1/restore/losses", json: part)
            }
            return true
        } catch ClientError.refused(_, status: 404, _, _) {
            return false
        }
    }

    func checkRestore(of facts: ClusterFacts, backupAt: WallTime) async throws {
        try await post("check", facts, backupAt)
    }

    func beginRestore(of facts: ClusterFacts, backupAt: WallTime) async throws {
        // Groups take their versions from the clock's second, which an earlier restore must not have had.
        try await Task.sleep(for: .seconds(1))
        try await post("begin", facts, backupAt)
    }

    func finishRestore() async throws {
        try await closeSeams()
        guard staysClosed else { return _ = try await finish() }
        do {
            try await admin.post("/admin/v1/restoration/hold", json: [String: String]())
        } catch ClientError.refused(_, status: 404, _, _) {
            throw Refused("The node's release does not know --closed. Leave it out to let people in.")
        }
    }

    /// Opens the cluster, unless it must wait for its link. It may be repeated.
    func finish() async throws -> ClusterFactsAnswer {
        let answer = try await admin.post(
            "/admin/v1/restoration/finish\(isAlone ? "?alone=true" : "")", json: [String: String]())
        return try JSONDecoder().decode(ClusterFactsAnswer.self, from: Data(answer))
    }

    private func closeSeams() async throws {
        var (next, unseated): (Int?, Set<String>) = (0, [])
        // After a failure, the next attempt finds them gone.
        defer { warn(of: unseated) }
        while let cursor = next {
            let body: [UInt8]
            do {
                let question: SeamsQuestion = SeamsQuestion(cursor: cursor, hasChanges: hasChanges)
                body = try await admin.post("/admin/v1/restore/seams", json: question)
            } catch ClientError.refused(_, _, code: "NOT_FOUND", _) {
                return  // The nodes run release 0.7.
            }
            let answer: SeamsAnswer = try JSONDecoder().decode(SeamsAnswer.self, from: Data(body))
            (next, unseated) = (answer.next, unseated.union(answer.unseated))
        }
    }

    private func warn(of unseated: Set<String>) {
        guard !unseated.isEmpty else { return }
        observer?.warn(
            "These names have left groups that did not fit their accounts in the backup, as after a sign-up or a "
                + "deletion while it ran: \(unseated.sorted().joined(separator: ", ")). "
                + "Others who joined a group meanwhile may be missing from it too. Admins can add them again.")
    }

    private func post(_ step: String, _ facts: ClusterFacts, _ time: WallTime) async throws {
        // A short wait, which the client repeats: little continues after Ctrl-C.
        let create: InitRequest? = expect.map { InitRequest(expect: $0, slots: slots ?? facts.slots, waitS: 2) }
        let body = RestorationRequest(
            origin: facts.origin, generation: facts.generation, backupAt: time, create: create)
        _ = try await Self.supported { try await admin.post("/admin/v1/restoration/\(step)", json: body) }
    }

    private static func supported<Answer>(_ ask: () async throws -> Answer) async throws -> Answer {
        do {
            return try await ask()
        } catch ClientError.refused(_, _, code: "NOT_FOUND", _) {
            throw Refused("This node knows no backups. Use its admin port, and upgrade all nodes to release 0.6.")
        }
    }
}
