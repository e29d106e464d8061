import RoostCore

/// How the last run of `roost backup` has ended, and how far its follower is.
extension Diagnosis {
    private static let readBackupLog: String = "journalctl -u roost-backup -n 50"
    private static let lagMax = TimeSpan.seconds(60)

    var follower: [Finding] {
        guard view.restoringSinceMs == nil, let note = view.follower, let lag = view.followerLag,
            lag > Self.lagMax || note.failure != nil
        else { return [] }
        let isSilent: Bool = view.atMs.since(note.atMs) > .seconds(30)
        let reason: String = note.failure ?? (isSilent ? "the follower is silent" : "the follower is catching up")
        return [
            Finding(
                kind: .backupLags, severity: .warning, cause: "the backup lacks changes of accounts (\(reason))",
                effect: "a restore would undo what users and operators have changed", advice: "read its output with",
                command: "journalctl -u roost-follow -n 50",
                hint: "If you have stopped it for good, run `roost backup unfollow`.", since: note.savedAtMs)
        ]
    }

    var backupRun: [Finding] {
        guard view.restoringSinceMs == nil, let note = view.backupRun else { return [] }
        let target: String = Words.argument(note.run.target)
        func finding(_ kind: Finding.Kind, _ cause: String, _ effect: String, advice: String, _ command: String)
            -> Finding
        {
            Finding(
                kind: kind, severity: kind == .backupOnNodeDisk ? .notice : .warning, cause: cause, effect: effect,
                advice: advice, command: command, since: note.atMs)
        }
        var findings: [Finding] = []
        if let failure = note.run.failure {
            let runs: String = note.failures > 1 ? "the last \(note.failures) backups have" : "the last backup has"
            findings.append(
                finding(
                    .backupFailed, "\(runs) failed (\(failure))", "a restore would lose more of what users have done",
                    advice: "mend that, and with your usual options run", "roost backup \(target)"))
        }
        if let lacks = note.run.lacks {
            findings.append(
                finding(
                    .backupLacks, "the last backup lacks \(lacks)", "users would not get that back from it",
                    advice: "see what the nodes cannot read with", "roost losses"))
        }
        if let doubt = note.doubtOfTarget {
            findings.append(
                finding(
                    .backupTarget, doubt, "users' data may have no backup on another disk",
                    advice: "check that its disk is mounted with", "findmnt --target \(target)"))
        } else if note.run.isOnNodeDisk == true {
            findings.append(
                finding(
                    .backupOnNodeDisk, "the last backup is on the node's own disk",
                    "one failure would take users' data and its backup", advice: "name another disk or S3 in",
                    "roost backup DIR"))
        }
        if let warnings = note.run.warnings, let first = warnings.first {
            let more: String = warnings.count > 1 ? " And more." : ""
            findings.append(
                finding(
                    .backupWarns, "the last backup has ended with a warning (\(first)\(more))",
                    "users' backups need attention", advice: "read the output of the run, for the timer with",
                    Self.readBackupLog))
        }
        return findings
    }
}
