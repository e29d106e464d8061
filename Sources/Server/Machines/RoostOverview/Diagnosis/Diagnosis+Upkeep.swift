import RoostCore

/// Work of operators that is under way or overdue.
extension Diagnosis {
    /// A daily backup may take some hours.
    private static let backupAgeMax = TimeSpan.seconds(36 * 3600)

    static func restore(since: WallTime?) -> Finding {
        Finding(
            kind: .restore, severity: .critical, cause: "a restore is under way", effect: "no user can connect",
            advice: "wait for it. One with --closed ends with `roost reopen`, a region's with `roost region link`. "
                + "If it was interrupted, repeat",
            command: "roost restore DIR", since: since)
    }

    var restore: Finding? { view.restoringSinceMs.map { Self.restore(since: $0) } }

    var drain: Finding? {
        let drained: [OverviewNode] = members.filter { $0.state == "drained" }
        guard let first = drained.first else { return nil }
        let isServed: Bool = members.contains { $0.state == "serving" }
        return Finding(
            kind: .drain, severity: isServed ? .notice : .critical, nodes: drained,
            cause: drained.phrase("is drained", "are drained"),
            effect: isServed ? "clients use the other nodes" : "no node takes clients", advice: "to end it, run",
            command: "roost node undrain \(Words.argument(first.name))", since: drained.map(\.sinceMs).max())
    }

    var move: Finding? {
        guard let move = view.ring?.move else { return nil }
        return Finding(
            kind: .move, severity: .notice, cause: "a move of slots is \(move.isPaused ? "paused" : "under way")",
            effect: "some users' data has yet to reach its new owners",
            advice: move.isPaused ? "continue it with" : "watch it with",
            command: move.isPaused ? "roost rebalance resume" : "roost rebalance")
    }

    var settings: Finding? {
        let refusing: [OverviewNode] = members.filter { $0.figures?.refusesKeyFile == true }
        guard refusing.isEmpty else {
            return Finding(
                kind: .settings, severity: .warning, nodes: refusing,
                cause: "\(refusing.phrase("refuses", "refuse")) a changed file of keys or certificates",
                effect: "a restart may fail", advice: "on \(refusing.names), read the reason with",
                command: "roost status")
        }
        let nodes: [OverviewNode] = members.filter { $0.figures?.settingMistakes ?? 0 > 0 }
        guard !nodes.isEmpty else { return nil }
        return Finding(
            kind: .settings, severity: .notice, nodes: nodes,
            cause: "\(nodes.phrase("runs", "run")) with mistakes in the settings",
            effect: "some of them have no effect",
            advice: "on \(nodes.names), list them with", command: "roost status")
    }

    var backup: Finding? {
        guard view.backupKnown, view.restoringSinceMs == nil else { return nil }
        guard let last = view.backup else {
            return Finding(
                kind: .noBackup, severity: .notice, cause: "there is no backup yet",
                effect: "no user's data would survive the loss of the nodes' disks", advice: "make one with",
                command: "roost backup DIR")
        }
        guard view.atMs.since(last.atMs) > Self.backupAgeMax else { return nil }
        return Finding(
            kind: .oldBackup, severity: .warning, cause: "no backup has succeeded",
            effect: "a restore would lose what users have done since then", advice: "run",
            command: "roost backup \(last.target.map(Words.argument) ?? "DIR")",
            hint: "Add your usual options, or use those of the timer: `sudo systemctl start roost-backup`.",
            since: last.atMs)
    }

    var fewCopies: Finding? {
        guard members.count < 3 else { return nil }
        return Finding(
            kind: .fewCopies, severity: .notice,
            cause: members.count == 1 ? "one node holds the only copy of all data" : "the cluster has only two nodes",
            effect: "one failure would stop all users", advice: "to grow to three, let more hosts join with",
            command: "roost join-token")
    }
}
