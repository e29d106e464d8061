import Foundation
import RoostAdmin
import RoostBackup
import RoostConnection
import RoostCore
import RoostOverview
import RoostTransport

/// Runs the steps of `roost backup --follow`, and tells the cluster's status how far it is.
struct FollowLoop {
    static let reportPath: String = "/admin/v1/backup/follower"
    private static let idlePause: Duration = .seconds(2)
    /// Longer, so that a busy cluster makes fewer files.
    private static let busyPause: Duration = .seconds(4)

    private var follower: Follower
    private let admin: AdminClient
    private let target: String
    /// Until then, a failure is a wrong option, unless the node itself tells of an outage.
    private var hasWorked: Bool = false
    private var lastLine: String?
    private var lastDamage: String?
    /// When the last report was answered, the node's clock showed at least `node`.
    private var clocks: (own: WallTime, node: WallTime) = (0, 0)

    init(_ opened: TargetOptions.Opened, _ admin: AdminClient, target: String, pacePercent: Int) {
        (self.admin, self.target) = (admin, target)
        follower = Follower(
            backups: opened.target, changes: opened.changes, keys: opened.keys,
            cluster: ClusterHistory(admin: admin, target: target),
            accounts: ClusterAccounts(admin: admin))
        follower.pacePercent = pacePercent
    }

    /// Ends only with an error.
    mutating func run(backUp: () async throws -> Void, warn: (String) async -> Void) async throws {
        while true {
            switch try await step() {
            case .idle?, nil: try await Task.sleep(for: Self.idlePause)
            case .saved?: try await Task.sleep(for: Self.busyPause)
            case .catchingUp?: break
            case .needsBackup?:
                do {
                    try await backUp()
                    follower.hasBackedUp()
                } catch BackupError.busy {
                    try await Task.sleep(for: Self.busyPause)
                }
            }
            // Only now, because a backup ends the earlier warnings in the cluster's status.
            if let text = follower.takeDamage(), exchange(&lastDamage, with: text) != text {
                await warn("\(text) The follower saves the present state again. Check the target's disk.")
            }
        }
    }

    /// Returns `nil` after a failure that may pass.
    private mutating func step() async throws -> Follower.Step? {
        let step: Follower.Step
        do {
            step = try await follower.step { WallClock.now }
        } catch {
            guard mayPass(error) else { throw error }
            await report("Warning: changes are not saved. Trying again. \(error)", failure: "\(error)")
            return nil
        }
        switch step {
        case .needsBackup:
            show("The changes need a new backup to build on.")
            return step
        case .catchingUp: await report("Looking for what has changed since the last backup.")
        case .idle, .saved: await report("Following: changes of accounts, keys and groups are saved to \(target).")
        }
        hasWorked = true
        return step
    }

    /// Only a new process has another token or release.
    private func mayPass(_ error: any Error) -> Bool {
        switch error {
        case ClientError.refused(_, _, code: "NODE_DEAD", _): true
        case ClientError.refused(_, let status, _, _): hasWorked && status != 401 && status != 403
        default: hasWorked && error as? BackupError != .newerCluster
        }
    }

    private mutating func report(_ line: String, failure: String? = nil) async {
        guard let savedAt = follower.savedAt else { return show(line) }
        var report = FollowerReport(
            target: target, lagMs: UInt32(clamping: WallClock.now.since(savedAt).nanoseconds / 1_000_000),
            savedAtMs: clocks.node + savedAt.since(clocks.own) - clocks.own.since(savedAt), failure: failure)
        report.head = follower.written.map { FollowerHead(at: $0.at, after: $0.after) }
        do {
            let answer: [UInt8] = try await admin.post(Self.reportPath, json: report.shortened)
            clocks = (WallClock.now, try JSONDecoder().decode(FollowerNote.self, from: Data(answer)).atMs)
            show(line)
        } catch {
            show("\(line) The cluster's status does not show this.")
        }
    }

    private mutating func show(_ line: String) {
        if exchange(&lastLine, with: line) != line { Output.warning(line) }
    }
}
