import RoostControl
import RoostCore
import RoostMembership
import RoostRing
import RoostTestSize
import Testing

/// Whole clusters of control machines, determined by a seed.
@Suite struct ControlClusterTests {
    @Test(arguments: TestSize.sample(UInt64(1)...3))
    func `eight joins requested at once all succeed`(seed: UInt64) throws {
        var cluster = ControlCluster(nodes: 11, seed: seed)
        try cluster.begin(members: 3)
        cluster.run(milliseconds: 3000)
        for index in 3..<11 { cluster.change(.add(cluster.member(index)), on: index % 3, token: UInt64(index)) }
        let isDone = cluster.run(secondsMax: 120) { cluster in
            cluster.answers.count == 8 && cluster.hasConverged && cluster.memberNames.count == 11
        }
        #expect(isDone, "epoch \(cluster.latest?.number ?? 0), answers \(cluster.answers)")
        #expect(cluster.violations == [])
        for token in UInt64(3)..<11 {
            guard case .made = cluster.answers[token] else {
                Issue.record("n\(token) was answered \(String(describing: cluster.answers[token]))")
                continue
            }
        }
        let record = try #require(cluster.latest)
        var loads: [UInt16: Int] = [:]
        for entry in record.slots { for owner in entry.owners { loads[owner, default: 0] += 1 } }
        let most = try #require(loads.values.max())
        let least = try #require(loads.values.min())
        #expect(most - least <= 1)
    }

    @Test(arguments: TestSize.sample(UInt64(1)...12))
    func `each epoch has one record under any faults`(seed: UInt64) throws {
        var cluster = ControlCluster(nodes: 7, seed: seed)
        try cluster.begin(members: 4)
        cluster.run(milliseconds: 3000)
        cluster.faults = ControlCluster.Faults(
            lossPercent: cluster.below(30), doublePercent: cluster.below(30),
            delayMillisecondsMax: 1 + cluster.below(300))
        var token: UInt64 = 0
        for _ in 0..<30 {
            token += 1
            let change: RingChange =
                switch cluster.below(6) {
                case 0, 1: cluster.someWaiting.map { .add(cluster.member($0)) } ?? .abort
                case 2: .remove(cluster.member(cluster.below(7)).id)
                case 3: .abort
                case 4: .limit(bytesPerSecond: token)
                default: cluster.chance(50) ? .pause : .resume
                }
            cluster.change(change, on: cluster.below(7), token: token)
            if cluster.chance(40) {
                cluster.crash(cluster.below(7), restartAfterMilliseconds: 100 + cluster.below(4000))
            }
            cluster.run(milliseconds: UInt64(100 + cluster.below(1500)))
        }
        cluster.faults = ControlCluster.Faults()
        cluster.run(milliseconds: 60_000)
        // A node may have been removed while another change made it a member again. It never joins, so it is removed
        // here.
        let up = try #require(cluster.nodes.firstIndex { $0.isUp && $0.machine.record != nil })
        cluster.change(.resume, on: up, token: 1000)
        for (index, node) in cluster.nodes.enumerated()
        where node.isRemoved && cluster.memberNames.contains("n\(index)") {
            cluster.change(.remove(node.description.id), on: up, token: 1001 + UInt64(index))
        }
        let isDone = cluster.run(secondsMax: 240) { $0.hasConverged }
        #expect(isDone, "epoch \(cluster.latest?.number ?? 0), \(cluster.latest?.movesLeft ?? 0) moves left")
        #expect(cluster.violations == [])
        // Every change that was reported as made is in the common chain.
        for (_, answer) in cluster.answers {
            if case .made(let record) = answer { #expect(cluster.decided[record.number] == record) }
        }
    }

    @Test(arguments: TestSize.sample(UInt64(1)...3))
    func `a handoff continues when the node that drives it dies`(seed: UInt64) throws {
        var cluster = ControlCluster(nodes: 6, seed: seed)
        try cluster.begin(members: 5)
        cluster.run(milliseconds: 3000)
        cluster.change(.add(cluster.member(5)), on: 4, token: 1)
        cluster.run(milliseconds: 4000)
        let before = try #require(cluster.latest)
        #expect(!before.isAtRest)
        cluster.crash(0, restartAfterMilliseconds: nil)
        let isDone = cluster.run(secondsMax: 120) { $0.hasConverged }
        #expect(isDone, "epoch \(cluster.latest?.number ?? 0), \(cluster.latest?.movesLeft ?? 0) moves left")
        #expect(cluster.memberNames.contains("n5"))
        #expect(cluster.violations == [])
    }

    @Test func `a leaving node serves until it owns nothing, and is then removed`() throws {
        var cluster = ControlCluster(nodes: 4, seed: 3)
        try cluster.begin(members: 4)
        cluster.run(milliseconds: 3000)
        cluster.change(.remove(cluster.member(3).id), on: 3, token: 1)
        let isDone = cluster.run(secondsMax: 120) { $0.hasConverged && $0.nodes[3].isRemoved }
        #expect(isDone)
        #expect(cluster.memberNames == ["n0", "n1", "n2"])
        #expect(cluster.violations == [])
    }
}
