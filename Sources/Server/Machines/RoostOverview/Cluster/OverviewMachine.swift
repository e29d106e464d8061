import RoostCore

/// Completes each survey of the nodes to an overview, and remembers what has changed and since when.
package struct OverviewMachine: Sendable {
    /// The past. A node that starts takes it from another one, as JSON: fields are only added, as optionals.
    package struct Memory: Codable, Sendable {
        fileprivate var nodes: [String: NodeMark] = [:]
        fileprivate var epoch: Epoch?
        fileprivate var problemsSince: [String: WallTime] = [:]
        fileprivate var changes: [ClusterChange] = []
        fileprivate var history: [HistoryPoint] = []
    }

    fileprivate struct NodeMark: Codable, Sendable {
        var state: String
        var since: WallTime
        var boot: BootCounter
        var release: String?
    }

    /// The time between two points of the history.
    package static let interval = TimeSpan.seconds(5)
    private static let pointsMax: Int = 180
    /// The nodes notice a death or a return one after the other, within this time.
    private static let disagreementMax = TimeSpan.seconds(4)

    package var memory = Memory()
    private var lastPeriod: UInt64?
    /// Since when others reach a node that this one does not.
    private var disagreements: [String: Instant] = [:]
    /// Where the move stood when it began, continued, or got its limit.
    private var moveStart: (at: Instant, move: RingFigures.Move)?

    package init() {}

    /// Takes the nodes, the ring and the backup in `survey`, and the contributions by the ids of their nodes.
    /// `lacking` has the ids of those without one, unless their release gives none.
    package mutating func complete(
        _ survey: Overview, with contributions: [String: NodeContribution], lacking: Set<String>, now: Instant
    ) -> Overview {
        var view: Overview = survey
        view.sum(contributions)
        let rules = StopRules(view, lacking: lacking)
        for place in view.nodes.indices { rules.judge(&view.nodes[place]) }
        findPartitions(&view, now: now)
        followNodes(&view)
        followRing(&view, now: now)
        diagnose(&view)
        let period: UInt64 = now.nanoseconds / Self.interval.nanoseconds
        if period != lastPeriod {
            // A clock that was set back leaves points in the future.
            memory.history = memory.history.filter { $0.atMs < view.atMs }.suffix(Self.pointsMax - 1)
            memory.history.append(HistoryPoint(view))
            lastPeriod = period
        }
        view.history = memory.history
        view.add(memory.changes)
        return view
    }

    private mutating func findPartitions(_ view: inout Overview, now: Instant) {
        let witnesses: [NodeFigures] = view.members.filter { $0.name != view.node }.compactMap(\.figures)
        let before: [String: Instant] = exchange(&disagreements, with: [:])
        for (place, node) in view.nodes.enumerated() where node.isMember && node.absence != nil {
            guard witnesses.contains(where: { !$0.unreached.contains(node.name) }) else { continue }
            let since: Instant = before[node.id] ?? now
            disagreements[node.id] = since
            if now.since(since) > Self.disagreementMax { view.nodes[place].absence = .partition }
        }
    }

    private mutating func followNodes(_ view: inout Overview) {
        var marks: [String: NodeMark] = [:]
        for (place, node) in view.nodes.enumerated() {
            let old: NodeMark? = memory.nodes[node.id]
            let start: WallTime? = node.figures.map { view.atMs - .milliseconds($0.uptimeMs) }
            var mark: NodeMark = old ?? NodeMark(state: node.state, since: start ?? view.atMs, boot: 0)
            // One late answer is no change.
            if mark.state != node.state, node.answers || node.absence != nil {
                (mark.state, mark.since) = (node.state, view.atMs)
                note("state", "\(node.name) is \(node.state == "cutOff" ? "cut off" : node.state)", at: view.atMs)
            }
            if node.answers, node.boot > mark.boot {
                if let at = start ?? (mark.boot > 0 ? view.atMs : nil) {
                    note("restart", "\(node.name) has started (start \(node.boot))", at: at)
                    mark.since = max(mark.since, at)
                }
                mark.boot = node.boot
            }
            if let before = mark.release, let release = node.release, release != before {
                note("release", "\(node.name) has changed from release \(before) to \(release)", at: view.atMs)
            }
            mark.release = node.release ?? mark.release
            mark.since = min(mark.since, view.atMs)
            view.nodes[place].sinceMs = mark.since
            view.nodes[place].release = mark.release
            marks[node.id] = mark
        }
        memory.nodes = marks
    }

    private mutating func followRing(_ view: inout Overview, now: Instant) {
        guard let ring = view.ring else { return }
        // A move has hundreds of epochs, which would push out all other changes.
        if ring.move == nil {
            if let known = memory.epoch, ring.epoch > known {
                let members: String = Words.list(ring.members.sorted())
                let text: String = "the cluster has \(members) (epoch \(ring.epoch), cluster version \(ring.version))"
                note("epoch", text, at: view.atMs)
            }
            memory.epoch = ring.epoch
        }
        guard let move = ring.move, !move.isPaused, let start = moveStart, !start.move.isPaused,
            start.move.bytesPerSecondMax == move.bytesPerSecondMax, move.left <= start.move.left
        else {
            moveStart = ring.move.map { (now, $0) }
            return
        }
        let done = Double(start.move.left - move.left)
        if done > 0 { view.ring?.move?.secondsLeft = now.since(start.at).inSeconds * Double(move.left) / done }
    }

    private mutating func diagnose(_ view: inout Overview) {
        let findings: [Finding] = Diagnosis(view).findings
        let before: [String: WallTime] = exchange(&memory.problemsSince, with: [:])
        for var finding in findings {
            let since: WallTime = min(finding.since ?? before[finding.kind.rawValue] ?? view.atMs, view.atMs)
            memory.problemsSince[finding.kind.rawValue] = since
            guard view.atMs.since(since) >= finding.patience else { continue }
            if let later = finding.escalation, view.atMs.since(since) >= later.after { finding.severity = later.to }
            view.problems.append(Problem(finding, since: since, now: view.atMs))
        }
        view.severity = view.problems.map(\.severity).max() ?? .ok
        // A small cluster is the operator's choice, and must not hide for ever that all is well.
        let worst: Problem? = view.problems.first { $0.kind != Finding.Kind.fewCopies.rawValue }
        view.headline = worst?.sentence ?? Diagnosis(view).allIsWell
        for (place, node) in view.nodes.enumerated() where node.isMember {
            view.nodes[place].severity = view.problems.first { $0.nodes.contains(node.name) }?.severity ?? .ok
        }
        view.nodes.sort { ($1.severity, $0.name, $0.id) < ($0.severity, $1.name, $1.id) }
    }

    private mutating func note(_ kind: String, _ text: String, at time: WallTime) {
        let older: ArraySlice<ClusterChange> = memory.changes.prefix(ClusterChange.countMax - 1)
        memory.changes = [ClusterChange(atMs: time, kind: kind, text: text)] + older
    }
}
