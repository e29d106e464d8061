import RoostOperator

extension PopulationRun {
    func join() async throws -> [Figure] {
        let node = cluster.node(4)
        guard cluster.nodes.count == 3 else {
            throw BenchFailure("\(node.name) has joined before: run the phase leave")
        }
        let watch = await ClusterWatch(cluster)
        try await cluster.scripts.run("launch", node.name)
        try await watch.until("the cluster knows \(node.name)") {
            await cluster.status()?.contains { $0.name == node.name && $0.state == "waiting" } == true
        }
        let (start, cpu) = (ContinuousClock.now, cluster.cpuSeconds)
        var received = ReceivedBytes()
        try await cluster.operate("add", node.name, "--yes", "--detach")
        try await watch.until("\(node.name) has joined", every: .seconds(1)) {
            try await received.update(of: node.process())
            return await cluster.status()?.count { $0.standing == "member" } == 4
        }
        try await cluster.operate("rebalance", "show")
        let seconds = start.duration(to: .now).seconds
        try await watch.untilReady()
        try await watch.rest(seconds: options.rest)
        try await received.update(of: node.process())
        guard received.total > 0 else { throw BenchFailure("ss shows no connection of \(node.name)") }
        let stored = Double(node.segments.values.reduce(0, +))
        let accounts = try await node.metrics().value("roost_accounts")
        let figures: [Figure] = [
            Figure("time", seconds, .seconds, grows: true),
            Figure("CPU of all nodes", cluster.cpuSeconds - cpu, .seconds, grows: true),
            Figure("received", Double(received.total) / 1e6, .megabytes),
            Figure("stored", stored / 1e6, .megabytes, note: "\(Int(stored / max(1, accounts))) B for each account"),
            Figure("received against stored", Double(received.total) / max(1, stored), .times, atMost: 1.2),
        ]
        return try await figures + memory(of: [node]) + watch.figures()
    }

    func leave() async throws -> [Figure] {
        let node = cluster.node(4)
        guard cluster.nodes.count == 4 else { throw BenchFailure("no node can leave: run the phase join first") }
        let watch = await ClusterWatch(cluster)
        watch.leaving = node.name
        let start = ContinuousClock.now
        try await cluster.operate("remove", node.name, "--yes", "--detach")
        try await watch.until("\(node.name) has left") { node.running == nil }
        // Only a node that has ended in order has left. For any other, this throws with its last lines.
        if !node.logText.suffix(1000).contains("stopped; everything is on disk") { _ = try node.process() }
        let seconds = start.duration(to: .now).seconds
        try await cluster.scripts.run("remove", node.name)
        try await watch.rest(seconds: options.rest)
        return try await [Figure("time", seconds, .seconds, grows: true)] + memory(of: cluster.nodes) + watch.figures()
    }
}
