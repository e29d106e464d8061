import RoostOperator
import Testing

@Suite struct StatusPageTests {
    private func advice(
        _ nodes: [NodeReport], ring: RingReport? = Samples.ring, progress: MoveProgress? = Samples.progress(),
        suffix: String = ""
    ) -> [String] {
        StatusPage(nodes: nodes, ring: ring, progress: progress, suffix: suffix).advice
    }

    @Test func `the table shows where each node stands`() {
        let page = StatusPage(
            nodes: [Samples.node("n1"), Samples.node("n4", "waiting", slots: 0)], ring: Samples.ring,
            progress: Samples.progress())
        #expect(
            page.lines.prefix(3) == [
                "NAME  STATE    STANDING  ZONE     EPOCH  SLOTS  SESSIONS  PENDING      LOG    MEDIA  CLIENTS AT  PEERS AT",
                "n1    serving  member    default      3      4         0        0  4.0 KiB  3.0 MiB  n1:7400     n1:7401",
                "n4    waiting  -         default      0      0         0        0  4.0 KiB  3.0 MiB  n4:7400     n4:7401",
            ])
    }

    @Test func `while a key is replaced, the page names the nodes that use the old one`() {
        var nodes = ["n1", "n2", "n3", "n4"].map { Samples.node($0) }
        for (index, keys) in [["new", "old"], ["old", "new"], ["old"]].enumerated() { nodes[index].clusterKeys = keys }
        nodes[0].dataKeys = ["b", "a", nil]
        nodes[1].dataKeys = ["b"]
        #expect(
            StatusPage(nodes: nodes, ring: Samples.ring, progress: nil).lines.suffix(3) == [
                "Cluster key new: active on n1; accepted by n2; missing on n3; no answer from n4.",
                "Cluster key old: active on n2 and n3; accepted by n1; no answer from n4.",
                "n1 is encrypting its log with data key b. Parts still use key a and no key.",
            ])
    }

    @Test(arguments: ["unreachable", "waiting"])
    func `a node that only has a member's name is not taken for the member`(state: String) {
        var members = ["n1", "n2", "n3"].map { Samples.node($0) }
        for index in members.indices { members[index].standing = "member" }
        let page = StatusPage(nodes: members + [Samples.node("n3", state)], ring: Samples.ring, progress: nil)
        #expect(page.lines[4].split(separator: " ").map(String.init).prefix(3) == ["n3", state, "-"])
        let first = state == "waiting" ? "The node at n3:7401 is called n3, but does not have" : "All 4 slots have"
        #expect(page.advice[0].hasPrefix(first) && !page.advice.joined().contains("roost "), "\(page.advice)")
    }

    @Test(arguments: ["serving", "waiting", "stopped", "unreachable"])
    func `a member without slots is missed unless it serves`(state: String) {
        var ring = Samples.ring
        ring.members.append("n4")
        let nodes = ["n1", "n2", "n3"].map { Samples.node($0) } + [Samples.node("n4", state, slots: 0)]
        #expect(StatusPage(nodes: nodes, ring: ring, progress: nil).lacksMember == (state != "serving"))
    }

    @Test func `a healthy cluster`() {
        #expect(advice(["n1", "n2", "n3"].map { Samples.node($0) }) == ["All 4 slots have all their copies."])
    }

    @Test(arguments: [(["n1"], "one copy"), (["n1", "n2"], "two copies")])
    func `fewer than three copies are not called all`(names: [String], copies: String) {
        let ring = Samples.fullRing(of: names, slots: 2)
        #expect(advice(names.map { Samples.node($0) }, ring: ring) == ["All 2 slots work, but have only \(copies)."])
    }

    @Test func `before the cluster is created`() {
        #expect(
            advice([Samples.node("n1", "waiting"), Samples.node("n2", "waiting")], ring: nil, suffix: " --node X") == [
                "There is no cluster yet. If all nodes above are yours, create it: roost init --expect 2 --node X",
                "  To join an existing cluster instead: start this node with members as its --seeds, then run on a member: roost add NAME",
                "  To bring back a lost cluster instead: roost restore DIR --expect 2 --node X",
            ])
    }

    @Test func `a waiting node can be added, through a member if it was asked itself`() {
        let nodes = [Samples.node("n1"), Samples.node("n2"), Samples.node("n3"), Samples.node("n4", "waiting")]
        #expect(advice(nodes, suffix: " --node X") == ["n4 waits. To add it: roost add n4 --node X"])
        #expect(
            advice(nodes, ring: nil) == [
                "n4 waits and is not in the cluster. To add it, run on the machine of n1: roost add n4 --node n1"
            ]
        )
    }

    @Test func `one node is down`() {
        let nodes = [Samples.node("n1"), Samples.node("n2", "unreachable"), Samples.node("n3")]
        #expect(
            advice(nodes) == [
                "4 slots lack a copy. They work, but stop if one more of their owners fails.",
                "n2 does not answer. Start it again with the same data directory, or run doctor there.",
                "  If its disk is lost for good: roost forget n2",
                "  If its disk is lost and a new node is waiting: roost replace n2 NEW",
            ])
    }

    @Test func `a wrong clock`() {
        var nodes = ["n1", "n2", "n3"].map { Samples.node($0) }
        nodes[1].clockAheadMs = -7_200_000
        #expect(
            advice(nodes) == ["The clock of n2 is 7200 s behind most other nodes. Set it, and run NTP."])
    }

    @Test func `a node that was stopped`() {
        let nodes = [Samples.node("n1"), Samples.node("n2", "stopped"), Samples.node("n3")]
        #expect(
            advice(nodes).suffix(2) == [
                "n2 was stopped. Start it again with the same data directory.",
                "  If it will not come back: roost forget n2",
            ])
    }

    @Test func `a lost majority comes first, and accepting the loss last`() {
        let nodes = [Samples.node("n1"), Samples.node("n2", "unreachable"), Samples.node("n3", "unreachable")]
        #expect(
            advice(nodes).prefix(4) == [
                "4 of 4 slots have no majority: their users cannot log in or receive messages.",
                "  Start n2 and n3 again with the same data directories. Each node that returns helps.",
                "  Only if disks are lost for good: name exactly those nodes, and accept that data only they had is lost:",
                "  roost forget NODE… --accept-loss",
            ])
    }

    @Test(arguments: ["unreachable", "stopped"])
    func `without a majority, no command that needs one is offered`(state: String) {
        let lines = advice([Samples.node("n1"), Samples.node("n2", state), Samples.node("n3", state)])
        #expect(lines.filter { $0.contains("roost ") } == ["  roost forget NODE… --accept-loss"])
    }

    @Test func `a move that another operator started`() {
        let nodes = ["n1", "n2", "n3", "n4"].map { Samples.node($0) }
        let standings: KeyValuePairs = ["n1": "member", "n2": "leaving", "n3": "member", "n4": "joining"]
        #expect(
            advice(nodes, progress: Samples.progress(planned: 8, left: 6, moving: 2, standings)) == [
                "n2 leaves, n4 joins: 2 of 8 copies (25.0 %), 2 on their way",
                "  To watch: roost rebalance; to pause: roost rebalance pause",
            ])
        #expect(
            advice(nodes, progress: Samples.progress(planned: 8, left: 6, isPaused: true, standings)) == [
                "n2 leaves, n4 joins: 2 of 8 copies (25.0 %), paused",
                "  To continue: roost rebalance resume",
            ])
    }

    @Test func `a move to a node that died`() {
        var progress = Samples.progress(planned: 8, left: 6, ["n1": "member", "n4": "joining"])
        progress.nodes[1].arriving = 5
        let nodes = ["n1", "n2", "n3"].map { Samples.node($0) } + [Samples.node("n4", "unreachable")]
        #expect(
            advice(nodes, progress: progress).last
                == "  5 slots are moving to n4, which does not answer. Start it, or run: roost forget n4")
    }

    @Test func `a full disk`() {
        let nodes = [Samples.node("n1", diskFull: true), Samples.node("n2"), Samples.node("n3")]
        #expect(
            advice(nodes) == [
                "n1 has too little disk space and refuses new messages. Free some space, or add a node."
            ])
    }
}
