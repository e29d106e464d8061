import RoostCore

/// Problems of nodes and of the network between them.
extension Diagnosis {
    /// The figures of slots do not show that a damaged copy answers nothing, or that a linked node is silent.
    var reassurance: String {
        late.isEmpty && !members.contains { $0.slotsQuarantined > 0 } ? ", but everybody is served" : ""
    }

    private var late: [OverviewNode] { members.filter { !$0.answers && $0.absence == nil } }

    /// All absent members in one finding, because only together they explain the effect.
    var absence: Finding? {
        let away: [OverviewNode] = view.away
        let groups: [[OverviewNode]] = OverviewNode.Absence.allCases.map { kind in away.filter { $0.absence == kind } }
            .filter { !$0.isEmpty }
        guard let group = groups.first, let first = group.first else { return nil }
        let name: String = Words.argument(first.name)
        var finding = Finding(
            kind: .nodeAway, severity: .warning, nodes: away, cause: Words.list(groups.map(cause)),
            effect: "the data of \(users(ofSlots: view.slots.missingCopies)) lacks a copy\(reassurance)",
            advice: "on \(group.names), run", command: "sudo systemctl restart roost",
            hint: "If the disk of \(first.name) is lost, start an empty node and run `roost replace \(name) NEW`.",
            since: away.map(\.sinceMs).max())
        if view.slots.missingCopies == 0 { finding.effect = "slots cannot move\(reassurance)" }
        if view.slots.withoutMajority > 0 {
            (finding.kind, finding.severity) = (.noMajority, .critical)
            // A node that is cut off refuses all clients, also those whose slots it reaches.
            let isClosed: Bool = members.allSatisfy { !$0.answers || $0.state == "cutOff" }
            let slots: Int = isClosed ? view.slots.total : view.slots.withoutMajority
            finding.effect = "\(users(ofSlots: slots)) cannot log in or get messages"
            finding.hint =
                "If the nodes run, compare their cluster keys with `roost key show FILE`. "
                + "Only if disks are lost for good: `roost forget NODE… --accept-loss`."
        }
        switch first.absence {
        case .stopped, .refused:
            // A node that still reads its log looks the same, and a restart would set it back.
            let dead: [OverviewNode] = away.filter { $0.absence == .stopped || $0.absence == .refused }
            (finding.advice, finding.command) = ("on \(dead.names), run", "sudo systemctl start roost")
            if first.absence == .refused {
                let moved: String = "If \(first.name) has started, check its advertise (\(first.address)) and firewall."
                finding.hint = "\(moved) \(finding.hint ?? "")"
            }
        case .noRoute, .partition:
            finding.kind = .partition
            finding.advice = "check the network from \(view.node) with"
            finding.command = "ping \(Words.argument(first.host))"
            finding.hint = "Run `roost status --check` on \(first.name) too. Firewalls must let \(first.address) pass."
            if finding.severity == .critical { finding.effect += " through \(view.node)" }
        case .unknown:
            (finding.advice, finding.command) = ("on \(group.names), find the reason with", Self.readLog)
        case .hanging, nil: break
        }
        return finding
    }

    private func cause(of group: [OverviewNode]) -> String {
        switch group.first?.absence {
        case .stopped: group.phrase("is stopped", "are stopped")
        case .refused: group.phrase("is not running", "are not running")
        case .hanging: group.phrase("hangs", "hang")
        case .noRoute: "\(view.node) cannot reach \(group.names) (a network partition, or a host is down)"
        case .partition: "a network partition separates \(view.node) from \(group.names)"
        case .unknown, nil: group.phrase("does not answer", "do not answer")
        }
    }

    /// Two members that answer this node, but not each other.
    var brokenLink: Finding? {
        for node in members {
            let others: [OverviewNode] = node.unreached(among: members)
            guard let first = others.first else { continue }
            return Finding(
                kind: .brokenLink, severity: .warning, nodes: [node] + others,
                cause: "a network partition separates \(node.name) from \(others.names)",
                effect: "the messages of their clients reach fewer copies",
                advice: "check the network from \(node.name) with", command: "ping \(Words.argument(first.host))",
                patience: .seconds(10))
        }
        return nil
    }

    /// The others' answers do not arrive, because they cannot dial the node that asks.
    var oneWayLinks: Finding? {
        guard let own = view.cutOffAsker, !late.isEmpty else { return nil }
        return Finding(
            kind: .oneWayLinks, severity: .critical, nodes: late,
            cause: "\(own.name) reaches \(late.names), but gets no answer",
            effect: "no user is served through \(own.name)",
            advice: "check that they can connect to \(own.address), with", command: "roost doctor")
    }

    var slowNode: Finding? {
        guard !late.isEmpty else { return nil }
        let isCovered: Bool = 2 * (late.count + view.away.count) < view.slots.copies
        return Finding(
            kind: .slowNode, severity: isCovered ? .notice : .warning, nodes: late,
            cause: "\(late.phrase("does", "do")) not answer within a second", effect: "clients there may have to wait",
            advice: "on \(late.names), look for overload or broken links with", command: Self.readLog,
            escalation: (.seconds(10), .warning))
    }

    var memoryFull: Finding? {
        let full: [OverviewNode] = members.filter(\.memoryFull)
        guard !full.isEmpty else { return nil }
        return Finding(
            kind: .memoryFull, severity: .warning, nodes: full, cause: "the memory of \(full.names) is nearly full",
            effect: "nobody can sign up", advice: "add memory or lower cached-accounts, then run there",
            command: "sudo systemctl restart roost", hint: "Restart one node at a time.")
    }

    var wrongClock: Finding? {
        let wrong: [OverviewNode] = members.filter { $0.clockAheadMs != 0 }
        guard !wrong.isEmpty else { return nil }
        let causes: [String] = wrong.map { node in
            let span: String = Words.span(seconds: Double(node.clockAheadMs) / 1000)
            return "the clock of \(node.name) is \(span) \(node.clockAheadMs > 0 ? "ahead" : "behind")"
        }
        return Finding(
            kind: .wrongClock, severity: .warning, nodes: wrong, cause: Words.list(causes),
            effect: "logs have wrong times, and users' pushes and files may fail there",
            advice: "on \(wrong.names), run",
            command: "sudo timedatectl set-ntp true")
    }

    /// A long stop looks the same, and only delays deletions. So it is a notice without evidence of a wrong clock.
    var clockJump: Finding? {
        let jumped: [OverviewNode] = members.filter { $0.figures?.clockJump != nil }
        let jumps: [NodeFigures.ClockJump] = jumped.compactMap { $0.figures?.clockJump }
        guard let ahead = jumps.map(\.aheadMs).max(), let wait = jumps.map(\.waitLeftMs).min() else { return nil }
        let earliest: WallTime = members.compactMap { $0.figures?.clockMs }.min() ?? .highest
        let isDisputed: Bool = jumped.contains { node in
            node.clockAheadMs > 3_600_000 || (node.figures?.clockMs ?? 0).since(earliest) > .seconds(3600)
        }
        let isConfirmed: Bool = 2 * (members.count { $0.figures != nil } - jumped.count) > members.count
        // A host that has slept for some hours sees a jump too.
        let isSuspect: Bool = !isConfirmed && jumps.contains { $0.wasSeen && $0.aheadMs >= 86_400_000 }
        return Finding(
            kind: .clockJump, severity: isDisputed || isSuspect ? .warning : .notice, nodes: jumped,
            cause: "the time on \(jumped.names) is \(Words.span(seconds: Double(ahead) / 1000)) later than expected",
            effect: "users' files and devices expire by it only in \(Words.span(seconds: Double(wait) / 1000))",
            advice: "on \(jumped.names), check the clock with", command: "timedatectl",
            hint: "If the clock is right and the node was stopped that long, this ends by itself.")
    }

    /// During a move, the epoch changes too often to compare.
    var epochs: Finding? {
        let newest: Epoch = members.map(\.epoch).max() ?? 0
        let behind: [OverviewNode] = members.filter { $0.answers && $0.epoch < newest }
        guard !behind.isEmpty, view.ring?.move == nil else { return nil }
        return Finding(
            kind: .epochs, severity: .warning, nodes: behind,
            cause: "\(behind.phrase("lacks", "lack")) the ring of epoch \(newest)",
            effect: "clients there may get errors", advice: "on \(behind.names), find the reason with",
            command: Self.readLog, patience: .seconds(60))
    }
}
