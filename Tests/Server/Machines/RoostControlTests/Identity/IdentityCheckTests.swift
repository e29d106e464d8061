import RoostControl
import RoostCore
import Testing

/// What follows from an answer at an address where another process with the node's identity may run.
@Suite struct IdentityCheckTests {
    private let node = NodeID(high: 1, low: 1)
    /// A process that is not at its node's address in the ring.
    private var check: IdentityCheck {
        IdentityCheck(
            node: node, own: IdentityClaim(address: "b:1", boot: 6, process: 60), ringAddress: "a:1")
    }

    private func answer(of other: NodeID, process: UInt64, boot: BootCounter = 5) -> PeerHello {
        PeerHello(
            cluster: ClusterID(high: 7, low: 7), node: other,
            incarnation: NodeIncarnation(boot: boot, process: process, position: 1))
    }

    @Test func `a starting node checks its address in the ring and its last address`() {
        #expect(check.suspects(and: "c:1") == ["a:1", "c:1"])
        #expect(check.suspects(and: "b:1") == ["a:1"])
    }

    @Test func `only another process with the same identity counts as a copy`() {
        #expect(check.isTaken(answer(of: node, process: 50)))
        #expect(!check.isTaken(answer(of: node, process: 60)), "it has reached itself")
        #expect(!check.isTaken(answer(of: NodeID(high: 1, low: 2), process: 50)), "another node is at that address now")
        #expect(!check.isTaken(nil))
    }

    @Test func `a running node stops for the copy at its address in the ring`() {
        #expect(check.mustStop(because: answer(of: node, process: 50), at: "a:1"))
        #expect(!check.mustStop(because: answer(of: NodeID(high: 1, low: 2), process: 50), at: "a:1"))
        #expect(!check.mustStop(because: nil, at: "a:1"))
        #expect(
            !check.mustStop(because: answer(of: node, process: 50, boot: 7), at: "c:1"), "neither is: the later stops")
    }
}
