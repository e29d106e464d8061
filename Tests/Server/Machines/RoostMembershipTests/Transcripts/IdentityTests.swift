import RoostCore
import RoostMembership
import Testing

@Suite struct IdentityTests {
    @Test func `a restart is accepted at once, even at another address`() {
        var transcript = Transcript(knowing: [2, 3])
        let moved = node(2, boot: 2, at: "elsewhere:7401")
        let news = MemberUpdate.alive(moved, cluster: noCluster, incarnation: Incarnation(boot: 2))
        transcript.hear(from: 2, .gossip, [news], boot: 2, process: 99)
        #expect(transcript.reported == [.memberRestarted(moved)])
        transcript.hear(from: 3, .gossip, [.dead(nodeID(2), incarnation: Incarnation(boot: 1))])
        #expect(transcript.reported.isEmpty, "the death was before the restart")
        #expect(transcript.machine.members[1].description == moved)
    }

    @Test func `datagrams from before a restart are dropped`() {
        var transcript = Transcript(knowing: [2])
        transcript.hear(from: 2, .gossip, [transcript.alive(2, boot: 3)], boot: 3)
        transcript.hear(from: 2, .ping(sequence: 1, target: nodeID(1)), boot: 2)
        #expect(transcript.reported == [.dropped(.staleIncarnation(nodeID(2)))])
        #expect(transcript.sent.map(\.0.kind) == [.gossip], "the sender learns the newer incarnation")
    }

    @Test func `a node detects a copy of its data directory`() {
        var transcript = Transcript(knowing: [2])
        transcript.hear(from: 1, .ping(sequence: 1, target: nodeID(1)), process: 12345, at: copy)
        #expect(transcript.actions == [.identityConflict(address: copy)])
        transcript.hear(from: 1, .ping(sequence: 2, target: nodeID(1)), process: 12345, at: copy)
        #expect(transcript.actions.isEmpty, "said once")
        transcript.now = transcript.now + .seconds(10)
        transcript.hear(from: 1, .ping(sequence: 3, target: nodeID(1)), process: 12345, at: copy)
        #expect(transcript.actions == [.identityConflict(address: copy)], "reported again after a while")
    }

    @Test func `a third node detects a copied data directory, and tells the copy`() throws {
        var transcript = Transcript(knowing: [2])
        let news = MemberUpdate.alive(
            node(2, at: copy), cluster: noCluster, incarnation: Incarnation(boot: 1))
        transcript.hear(
            from: 2, .listRequest(sequence: 1, after: noCluster), [news], process: 12345, at: copy)
        #expect(transcript.reported == [.dropped(.identityInUse(nodeID(2)))])
        let (answer, place) = try #require(transcript.sent.first)
        #expect(place == copy)
        #expect(answer.updates.contains(transcript.alive(2)))
        #expect(transcript.machine.members[1].description == node(2))
    }

    @Test func `after the first process has died, another one of the same boot is accepted`() throws {
        var transcript = Transcript(knowing: [2])
        transcript.hear(from: 2, .ping(sequence: 1, target: nodeID(1)), process: 12345, at: copy)
        #expect(transcript.reported == [.dropped(.identityInUse(nodeID(2)))])
        transcript.hear(from: 3, .gossip, [.dead(nodeID(2), incarnation: Incarnation(boot: 1))])
        let news = MemberUpdate.alive(
            node(2, at: copy), cluster: noCluster, incarnation: try #require(Incarnation(boot: 1).next))
        transcript.hear(from: 2, .ping(sequence: 2, target: nodeID(1)), [news], process: 12345, at: copy)
        #expect(transcript.reported == [.memberChanged(nodeID(2), .alive)])
        transcript.hear(from: 2, .ping(sequence: 3, target: nodeID(1)))
        #expect(transcript.reported == [.dropped(.identityInUse(nodeID(2)))], "the first process is refused now")
    }

    @Test func `a new process at the same endpoint replaces the old one`() {
        var transcript = Transcript(knowing: [2])
        transcript.hear(from: 2, .ping(sequence: 1, target: nodeID(1)))
        transcript.hear(from: 2, .ping(sequence: 2, target: nodeID(1)), process: 12345)
        #expect(transcript.reported.isEmpty, "one endpoint has one process")
        transcript.hear(from: 2, .ping(sequence: 3, target: nodeID(1)), at: copy)
        #expect(transcript.reported == [.dropped(.identityInUse(nodeID(2)))])
    }

    @Test func `a node reported alive again may be another process of the same boot`() {
        var transcript = Transcript(knowing: [2])
        transcript.hear(from: 3, .gossip, [.dead(nodeID(2), incarnation: Incarnation(boot: 1))])
        transcript.hear(from: 3, .gossip, [transcript.alive(2, counter: 1)])
        #expect(transcript.reported == [.memberChanged(nodeID(2), .alive)])
        transcript.hear(from: 2, .ping(sequence: 1, target: nodeID(1)), process: 12345, at: "192.0.2.9:7401")
        #expect(transcript.reported.isEmpty, "the process on the older directory has died")
    }

    /// Regression: seed 17359.
    @Test(arguments: [false, true])
    func `a node that refutes a suspicion or has moved may be another process of the same boot`(hasMoved: Bool) throws {
        var transcript = Transcript(knowing: [2])
        transcript.hear(from: 2, .ping(sequence: 1, target: nodeID(1)))
        let first = Incarnation(boot: 1)
        if !hasMoved {
            transcript.hear(from: 3, .gossip, [.suspect(nodeID(2), incarnation: first, accuser: nodeID(3))])
        }
        let news = MemberUpdate.alive(
            hasMoved ? node(2, at: copy) : node(2), cluster: noCluster, incarnation: try #require(first.next))
        transcript.hear(from: 3, .gossip, [news])
        transcript.hear(from: 2, .ping(sequence: 2, target: nodeID(1)), process: 12345, at: copy)
        #expect(transcript.reported.isEmpty)
    }

    @Test func `a node reported as restarted may be another process`() {
        var transcript = Transcript(knowing: [2])
        transcript.hear(from: 2, .ping(sequence: 1, target: nodeID(1)))
        transcript.hear(from: 3, .gossip, [transcript.alive(2, boot: 2)])
        #expect(transcript.reported == [.memberRestarted(node(2, boot: 2))])
        transcript.hear(from: 2, .ping(sequence: 1, target: nodeID(1)), boot: 2, process: 12345, at: "192.0.2.9:7401")
        #expect(transcript.reported.isEmpty)
    }

    @Test func `news about this node at another address is a conflict`() {
        var transcript = Transcript(knowing: [2])
        let other = MemberUpdate.alive(
            node(1, at: copy), cluster: noCluster, incarnation: Incarnation(boot: 1))
        transcript.hear(from: 2, .gossip, [other])
        #expect(transcript.reported == [.identityConflict(address: copy)])
    }

    @Test func `news about a later boot of this node is a conflict: an old data directory was restored`() {
        var transcript = Transcript(knowing: [2])
        transcript.hear(from: 2, .gossip, [.suspect(nodeID(1), incarnation: Incarnation(boot: 2), accuser: nodeID(2))])
        #expect(transcript.reported == [.identityConflict(address: address(2))])
        #expect(transcript.machine.members.first?.incarnation == Incarnation(boot: 1))
    }

    @Test func `the rightful process takes a higher incarnation than its copy`() throws {
        var transcript = Transcript(knowing: [2])
        let claim = MemberUpdate.alive(
            node(1, boot: 4, at: copy), cluster: noCluster, incarnation: Incarnation(boot: 4))
        transcript.hear(from: 2, .gossip, [claim])
        transcript.uphold()
        #expect(transcript.reported.isEmpty)
        #expect(transcript.machine.members.first?.incarnation == Incarnation(boot: 5))
        let reported = try transcript.pass { !$0.updates.isEmpty }.0
        #expect(reported.incarnation == Incarnation(boot: 5))
        #expect(
            reported.updates.contains(.alive(node(1, boot: 5), cluster: noCluster, incarnation: Incarnation(boot: 5))))
        transcript.uphold()
        #expect(transcript.machine.members.first?.incarnation == Incarnation(boot: 5), "once")
    }

    @Test func `a copy with a lower boot counter needs no higher incarnation`() {
        var transcript = Transcript(boot: 3)
        transcript.hear(
            from: 1, .ping(sequence: 1, target: nodeID(1)), boot: 2, process: 12345, at: copy)
        #expect(transcript.reported == [.identityConflict(address: copy)])
        transcript.uphold()
        #expect(transcript.machine.members.first?.incarnation == Incarnation(boot: 3))
    }

    @Test func `the highest possible incarnation cannot be exceeded`() {
        var transcript = Transcript(knowing: [2])
        let last = Incarnation(boot: .highest)
        transcript.hear(from: 2, .gossip, [.suspect(nodeID(1), incarnation: last, accuser: nodeID(2))])
        transcript.uphold()
        #expect(transcript.reported == [.dropped(.implausibleIncarnation)])
        #expect(transcript.machine.members.first?.incarnation == Incarnation(boot: 1))
    }

    @Test func `other nodes accept the process with the higher incarnation at its address`() {
        var transcript = Transcript(knowing: [2])
        let second = node(2, boot: 2, at: copy)
        transcript.hear(
            from: 3, .gossip, [.alive(second, cluster: noCluster, incarnation: Incarnation(boot: 2))])
        transcript.hear(from: 2, .ping(sequence: 1, target: nodeID(1)))
        #expect(transcript.reported == [.dropped(.staleIncarnation(nodeID(2)))])
        transcript.hear(from: 2, .ping(sequence: 2, target: nodeID(1)), [transcript.alive(2, boot: 3)], boot: 3)
        #expect(transcript.reported == [.memberRestarted(node(2, boot: 3))])
    }

    @Test func `news about an earlier boot of this node at another address is ignored`() {
        var transcript = Transcript(boot: 5)
        transcript.hear(from: 2, .gossip, [transcript.alive(2)])
        let earlier = MemberUpdate.alive(
            node(1, boot: 4, at: "before:7401"), cluster: noCluster, incarnation: Incarnation(boot: 4))
        transcript.hear(from: 2, .gossip, [earlier])
        #expect(transcript.reported.isEmpty)
    }

    @Test func `before the start, datagrams are dropped and no timer runs`() {
        var machine = MembershipMachine(local: node(1), seeds: [address(2)], random: SeededRandom(seed: 1))
        #expect(machine.nextDeadline == .distantFuture)
        var actions: [MembershipAction] = []
        let datagram = GossipDatagram(
            cluster: noCluster, sender: nodeID(2), incarnation: Incarnation(boot: 1), process: 2, epoch: 0,
            epochHash: 0, kind: .ping(sequence: 1, target: nodeID(1)), updates: [])
        machine.received(datagram, from: endpoint(2), now: .zero, into: &actions)
        #expect(actions == [.dropped(.notStarted)])
    }
}
