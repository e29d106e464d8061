import RoostControl
import RoostCore
import Testing

/// Which links are accepted, depending on what the two ends remember of each other.
@Suite struct IdentityGuardTests {
    private static let node = NodeID(high: 1, low: 1)
    private static let peer = NodeID(high: 1, low: 2)
    private static let cluster = ClusterID(high: 7, low: 7)
    private static let none = ClusterID(high: 0, low: 0)

    private func incarnation(boot: BootCounter, process: UInt64, position: UInt64) -> NodeIncarnation {
        NodeIncarnation(boot: boot, process: process, position: position)
    }

    /// A node in its third incarnation, whose log was at position 100 at its start.
    private func machine(isLogDamaged: Bool = false) -> IdentityGuard {
        IdentityGuard(
            node: Self.node, own: incarnation(boot: 3, process: 30, position: 100), isLogDamaged: isLogDamaged,
            memory: KnownIncarnations(), now: .zero)
    }

    private func hello(
        from node: NodeID = peer, in cluster: ClusterID = cluster, boot: BootCounter = 1, process: UInt64 = 9,
        remembering remembered: NodeIncarnation? = nil
    ) -> PeerHello {
        PeerHello(
            cluster: cluster, node: node, incarnation: incarnation(boot: boot, process: process, position: 5),
            remembered: remembered)
    }

    @Test func `an unknown peer is accepted`() {
        #expect(machine().validate(hello(), cluster: Self.cluster) == .accepted)
        #expect(
            machine().validate(hello(in: Self.none), cluster: Self.cluster) == .accepted, "the peer waits for a ring")
        #expect(machine().validate(hello(), cluster: Self.none) == .accepted, "this node waits for a ring")
    }

    @Test func `a peer of another cluster is refused`() {
        let other = ClusterID(high: 8, low: 8)
        #expect(machine().validate(hello(in: other), cluster: Self.cluster) == .refused(.otherCluster(other)))
    }

    @Test func `a hello with this node's own identity is answered`() {
        #expect(
            machine().validate(hello(from: Self.node, process: 30), cluster: Self.cluster) == .answered(.isSelf))
        #expect(
            machine().validate(hello(from: Self.node, process: 31), cluster: Self.cluster) == .answered(.sameIdentity))
    }

    @Test func `a node stops if a peer remembers a later state of it`() {
        let machine = machine()
        let further = incarnation(boot: 2, process: 20, position: 101)
        #expect(
            machine.validate(hello(remembering: further), cluster: Self.cluster)
                == .refused(.ownDirectoryIsOlder(.position(found: 100, remembered: 101))))
        let later = incarnation(boot: 4, process: 40, position: 1)
        #expect(
            machine.validate(hello(remembering: later), cluster: Self.cluster)
                == .refused(.ownDirectoryIsOlder(.boot(found: 3, remembered: 4))))
        #expect(
            machine.validate(
                hello(remembering: incarnation(boot: 2, process: 20, position: 100)), cluster: Self.cluster)
                == .accepted)
        #expect(
            machine.validate(
                hello(remembering: incarnation(boot: 3, process: 30, position: 170)), cluster: Self.cluster)
                == .accepted, "this incarnation has appended that")
    }

    @Test func `a peer's memory of another node does not stop this one`() {
        var hello = hello(remembering: incarnation(boot: 4, process: 40, position: 1))
        hello.recipient = NodeID(high: 1, low: 3)
        #expect(machine().validate(hello, cluster: Self.cluster) == .accepted)
        hello.recipient = Self.node
        #expect(machine().validate(hello, cluster: Self.cluster) != .accepted)
    }

    @Test func `the position of a damaged log is not compared`() {
        let further = incarnation(boot: 2, process: 20, position: 101)
        #expect(
            machine(isLogDamaged: true).validate(hello(remembering: further), cluster: Self.cluster) == .accepted)
    }

    @Test func `a peer older than its remembered incarnation is told so`() {
        var machine = machine()
        machine.record(incarnation(boot: 4, process: 40, position: 60), of: Self.peer)
        #expect(
            machine.validate(hello(boot: 3), cluster: Self.cluster)
                == .answered(.peerIsOlder(.boot(found: 3, remembered: 4))))
        #expect(
            machine.validate(hello(boot: 5), cluster: Self.cluster) == .accepted, "the peer checks its own position")
        let reported = machine.hello(to: Self.peer, cluster: Self.cluster, position: 120)
        #expect(reported.remembered == incarnation(boot: 4, process: 40, position: 60))
        #expect(reported.incarnation == incarnation(boot: 3, process: 30, position: 120))
        machine.keep(only: [])
        #expect(machine.validate(hello(boot: 3), cluster: Self.cluster) == .accepted)
    }

    @Test func `a stopping node accepts no peer`() {
        var machine = machine()
        machine.end()
        #expect(machine.validate(hello(), cluster: Self.cluster) == .refused(.over))
    }

    @Test func `new incarnations are written at once, and positions once a minute`() throws {
        var machine = machine()
        let nothing = machine.bytesToKeep(now: .zero + .seconds(1))
        #expect(nothing == nil, "nothing has happened")
        machine.record(incarnation(boot: 1, process: 9, position: 5), of: Self.peer)
        let first = machine.bytesToKeep(now: .zero + .seconds(2))
        #expect(try KnownIncarnations(decoding: #require(first)).incarnation(of: Self.peer)?.position == 5)
        machine.record(incarnation(boot: 1, process: 9, position: 8), of: Self.peer)
        let tooEarly = machine.bytesToKeep(now: .zero + .seconds(61))
        #expect(tooEarly == nil)
        let second = machine.bytesToKeep(now: .zero + .seconds(62))
        #expect(try KnownIncarnations(decoding: #require(second)).incarnation(of: Self.peer)?.position == 8)
        let last = machine.bytesToKeep(now: .zero + .seconds(63), isLast: true)
        #expect(last != nil)
    }
}
