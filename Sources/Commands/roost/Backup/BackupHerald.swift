import Foundation
import RoostAdmin
import RoostBackup
import RoostConnection
import RoostCore
import RoostOverview

/// Tells the cluster how a run has ended, for its status.
struct BackupHerald {
    private static let path: String = "/admin/v1/last-backup-run"

    private let run: BackupRunReport
    private let display: BackupDisplay

    init(target: String, display: BackupDisplay) {
        run = BackupRunReport(id: hexadecimal(UInt64.random(in: 0...UInt64.max)), target: target)
        self.display = display
    }

    /// Returns whether the cluster knew of earlier backups in a target that was empty; `nil` if it does not say.
    func tell(_ admin: AdminClient, of backup: BackupReport) async -> Bool? {
        var report: BackupRunReport = run
        (report.number, report.bytes, report.accounts) = (backup.number, UInt64(backup.bytes), UInt64(backup.users))
        (report.warnings, report.isOnNodeDisk) = (display.lastingWarnings, backup.isOnNodeDisk)
        report.lacks = backup.lacks.flatMap { $0.isEmpty ? nil : $0.summary }
        do {
            guard let note = try await post(report.shortened, to: admin) else { return nil }
            if let doubt = note.doubtOfTarget { display.remark("The target has changed: \(doubt). Is it mounted?") }
            return note.hasBegunAnew
        } catch {
            display.remark("The backup is saved, but the cluster does not know of it: \(error)")
            return nil
        }
    }

    func tell(_ node: NodeOption, ofFailure reason: String) async {
        var report: BackupRunReport = run
        report.failure = reason
        await tellOnce(node, report, of: "failure")
    }

    /// Adds these findings, or else the display's warnings, to the warnings of the last run.
    func tellOfDamage(_ node: NodeOption, foundBy finder: String = "pruning", _ findings: [String]? = nil) async {
        var report: BackupRunReport = run
        report.isPruning = true
        report.warnings = (findings ?? display.lastingWarnings).map { "Found by \(finder): \($0)" }
        await tellOnce(node, report, of: "damage")
    }

    /// The node may be the reason of a failure, so it does not wait for it.
    private func tellOnce(_ node: NodeOption, _ report: BackupRunReport, of what: String) async {
        do {
            _ = try await node.post(Self.path, report.shortened, answerSeconds: 10, as: BackupRunNote.self)
        } catch {
            display.remark("The cluster's status does not show this \(what).")
        }
    }

    private func post(_ report: BackupRunReport, to admin: AdminClient) async throws -> BackupRunNote? {
        do {
            return try JSONDecoder().decode(BackupRunNote.self, from: Data(await admin.post(Self.path, json: report)))
        } catch ClientError.refused(_, status: 404, _, _) {
            // Release 0.7 notes only the time, which must not be that of a backup without an account.
            if report.lacks == nil { try await admin.post("/admin/v1/last-backup", json: report) }
            return nil
        }
    }
}
