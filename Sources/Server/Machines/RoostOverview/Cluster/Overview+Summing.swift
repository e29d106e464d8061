import RoostCore

extension Overview {
    /// Computes the cluster's figures from the nodes' statuses and their contributions, which are listed by id.
    mutating func sum(_ contributions: [String: NodeContribution]) {
        var activity = Activity()
        for (place, node) in nodes.enumerated() {
            guard node.answers, let part = contributions[node.id] else { continue }
            var figures: NodeFigures = part.figures
            (figures.traffic, figures.sent) = (part.activity.traffic, part.activity.sent.latency)
            (figures.delivery, figures.sync) = (part.activity.delivery.latency, part.activity.sync.latency)
            nodes[place].figures = figures
            if figures.isDrained, node.state == "serving" { nodes[place].state = "drained" }
            guard node.isMember else { continue }
            activity = activity + part.activity
            pauseMaxMs = max(pauseMaxMs, figures.pauseMaxMs)
            waiting.add(part.waiting)
            for (name, state) in part.services { note(state, of: name, on: node.name) }
            if let known = part.backup, known.atMs > backup?.atMs ?? 0 { (backup, backupKnown) = (known, true) }
            if let run = part.backupRun, run.atMs > backupRun?.atMs ?? 0 { backupRun = run }
            if let note = part.follower, note.atMs > follower?.atMs ?? 0 { follower = note }
        }
        if follower?.target == nil { follower = nil }
        if let run = backupRun, let last = backup, run.atMs < last.atMs, last.atMs <= atMs + .seconds(60) {
            backupRun = nil
        }
        (traffic, sent) = (activity.traffic, activity.sent.latency)
        (delivery, sync) = (activity.delivery.latency, activity.sync.latency)
        services.sort { $0.name < $1.name }
        regions = RegionFigures.all(of: members)
        silent = nodes.filter { !$0.answers }.map(\.name)
        sessions = Self.total(nodes.map(\.sessions))
        accounts = estimate { $0.accounts }
        waiting.messages = estimate { $0.pendingMessages }
        let (absent, full): ([String], [String]) = (away.map(\.name), members.filter(\.diskFull).map(\.name))
        let hanging: [String] = members.filter(\.hasHangingDisk).map(\.name)
        slots = ring?.assess(away: absent, full: full, hanging: hanging, accounts: accounts) ?? SlotFigures()
    }

    private static func total(_ counts: [Int]) -> Int {
        counts.reduce(0) { $0 + min($1, 1 << 48) }
    }

    /// Scales what the answering nodes hold to one copy of all slots.
    private func estimate(_ count: (OverviewNode) -> Int?) -> Int {
        let known: [OverviewNode] = members.filter { $0.answers && count($0) != nil }
        return SlotFigures.scaled(
            Self.total(known.compactMap(count)), by: Self.total(ring?.arcs.map(\.slots) ?? []),
            of: Self.total(known.map(\.slots)))
    }

    private mutating func note(_ state: ServiceHealth.State, of name: String, on node: String) {
        let place: Int = services.firstIndex { $0.name == name } ?? services.count
        if place == services.count { services.append(Service(name: name)) }
        if services[place].hasWorked != false, let worked = state.hasWorked { services[place].hasWorked = worked }
        guard let seconds = state.failingForSeconds else { return }
        let since: WallTime = atMs - .seconds(UInt64(seconds))
        services[place].failingOn.append(node)
        services[place].failingSinceMs = min(since, services[place].failingSinceMs ?? since)
        services[place].reason = state.reason
    }
}
