import RoostControl
import RoostCore
import Testing

/// Which of two running processes with the same identity must stop.
@Suite struct IdentityClaimTests {
    private func claim(_ address: String, boot: BootCounter, process: UInt64) -> IdentityClaim {
        IdentityClaim(address: address, boot: boot, process: process)
    }

    /// The process that stops. It must be exactly one, whichever checks first.
    private func loser(_ left: IdentityClaim, _ right: IdentityClaim, ring: String?) -> IdentityClaim? {
        switch (left.mustStop(because: right, ringAddress: ring), right.mustStop(because: left, ringAddress: ring)) {
        case (true, false): left
        case (false, true): right
        case (true, true), (false, false): nil
        }
    }

    @Test func `of two copies, the one at the address in the ring stays`() {
        let original = claim("a:1", boot: 5, process: 9)
        for copy in [claim("b:1", boot: 6, process: 1), claim("b:1", boot: 4, process: 1)] {
            #expect(loser(original, copy, ring: "a:1") == copy)
        }
    }

    @Test func `if neither copy is at the address in the ring, the higher boot counter stops`() {
        let original = claim("a:1", boot: 5, process: 9)
        let copy = claim("b:1", boot: 6, process: 1)
        #expect(loser(original, copy, ring: "c:1") == copy)
        #expect(loser(original, copy, ring: nil) == copy)
        let twin = claim("b:1", boot: 5, process: 10)
        #expect(loser(original, twin, ring: nil) == twin)
    }

    @Test func `a node that reaches itself at another address stays`() {
        let node = claim("inside:1", boot: 5, process: 9)
        let sameByAnotherAddress = claim("outside:1", boot: 5, process: 9)
        #expect(!node.mustStop(because: sameByAnotherAddress, ringAddress: "outside:1"))
    }

    @Test func `a starting node checks the addresses where a copy may run`() {
        #expect(IdentityClaim.suspectAddresses(own: "a:1", ring: "a:1", last: "a:1") == [])
        #expect(IdentityClaim.suspectAddresses(own: "b:1", ring: "a:1", last: "a:1") == ["a:1"])
        #expect(IdentityClaim.suspectAddresses(own: "c:1", ring: "a:1", last: "b:1") == ["a:1", "b:1"])
        #expect(IdentityClaim.suspectAddresses(own: "b:1", ring: nil, last: "a:1") == ["a:1"])
        #expect(IdentityClaim.suspectAddresses(own: "b:1", ring: nil, last: nil) == [])
    }
}
