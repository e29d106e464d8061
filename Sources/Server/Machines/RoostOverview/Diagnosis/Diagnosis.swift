import RoostCore

/// Finds the problems of a cluster. It has no state, so a problem ends with its signs.
struct Diagnosis {
    static let readLog: String = "journalctl -u roost -n 50"

    let view: Overview
    let members: [OverviewNode]

    init(_ view: Overview) {
        (self.view, members) = (view, view.members)
    }

    /// The worst first.
    var findings: [Finding] {
        guard view.ring != nil else { return [noCluster] }
        let generations = GenerationDiagnosis(members: members)
        let singles: [Finding?] = [
            generations.isReplaced ? nil : absence, generations.finding, regionClosing, regionSignUp,
            brokenLink, oneWayLinks, slowNode, memoryFull, wrongClock, epochs, diskFull, mediaFull, slowDisk,
            diskFilling, damage, certificate, reconnectStorm, slowSent, restore, drain, move, settings, backup,
            fewCopies, regionAway, regionLink, dataLost, clockJump, damagedFiles, unreadable, lossNotStored,
        ]
        let all: [Finding] = singles.compactMap { $0 } + services + backupRun + follower
        return Finding.Kind.allCases.flatMap { kind in all.filter { $0.kind == kind } }
            .sorted { $0.severity > $1.severity }
    }

    var allIsWell: String {
        "All is well: \(Words.count(members.count, "node")), \(Words.count(view.accounts, "account")), "
            + "\(Words.count(view.sessions, "connection"))." + scope + unchecked
    }

    private var scope: String { view.regionScope.map { " \($0)" } ?? "" }

    private var unchecked: String {
        let unread: [OverviewNode] = members.filter { !$0.hasReadDisks(at: view.atMs) }
        let parts: [String?] = [
            unread.isEmpty ? nil : "the stored data of \(unread.names)",
            view.unknownLosses, view.backupKnown ? nil : "the last backup",
            // A restored cluster knows only the time of its backup.
            view.backup != nil && view.backup?.target == nil ? "where the last backup is" : nil,
        ]
        let text: String = parts.compactMap { $0 }.joined(separator: "; ")
        let hasBucket: Bool = members.contains { $0.figures?.hasBucket == true }
        return (text.isEmpty ? "" : " Not checked yet: \(text).")
            + (hasBucket ? " Not checked: the bytes of the files in S3." : "")
    }

    /// The users of this many slots, like `30 % of users (about 15,000)`.
    func users(ofSlots slots: Int) -> String {
        let percent: Int = min(max(SlotFigures.scaled(100, by: slots, of: view.slots.total), 1), 99)
        let count: Int = SlotFigures.scaled(view.accounts, by: slots, of: view.slots.total)
        let share: String = slots >= view.slots.total ? "all users" : "\(percent) % of users"
        return count > 0 ? "\(share) (about \(Words.number(count)))" : share
    }

    private var noCluster: Finding {
        var finding = Finding(
            kind: .noCluster, severity: .critical, cause: "there is no cluster yet", effect: "nobody can log in",
            advice: "restore a backup, or create an empty cluster with",
            command: "roost init --expect \(view.nodes.count)",
            hint: "To bring back a lost cluster, run `roost restore DIR --expect \(view.nodes.count)` instead.")
        if let member = view.nodes.first(where: { $0.epoch > 0 }) {
            finding.hint = nil
            (finding.cause, finding.effect) = ("this node is not in the cluster", "it serves nobody")
            (finding.advice, finding.command) = ("on \(member.name), run", "roost add \(Words.argument(view.node))")
        } else if view.hasLostRing == true {
            finding.cause = "the files ring and ring.copy are missing on \(view.node), which has data"
            finding.advice = "start the other members, or if there were none, keep the data with"
            finding.command = "roost init"
            finding.hint =
                "Give it the same `--slots` as before. The cluster gets a new id, which cuts off terminals, "
                + "S3 and regions: first read the manual's page about damage."
        }
        return finding
    }
}
