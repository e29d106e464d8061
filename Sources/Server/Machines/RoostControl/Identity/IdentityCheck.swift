import RoostCore

/// Checks whether another running process uses a node's identity: which addresses to ask, and what an answer means.
public struct IdentityCheck: Equatable, Sendable {
    /// The node.
    public let node: NodeID
    /// This process.
    public let own: IdentityClaim
    /// The node's address according to the ring; `nil` if it is in none.
    public let ringAddress: String?

    /// Makes a check.
    public init(node: NodeID, own: IdentityClaim, ringAddress: String?) {
        self.node = node
        self.own = own
        self.ringAddress = ringAddress
    }

    /// The addresses where another process with this identity may run.
    /// - Parameter other: the directory's last address, or the address of a reported conflict.
    /// - Returns: the addresses to ask, without this process's own.
    public func suspects(and other: String?) -> [String] {
        IdentityClaim.suspectAddresses(own: own.address, ring: ringAddress, last: other)
    }

    /// Whether this process must not start because of an answer: the other process was there first.
    public func isTaken(_ answer: PeerHello?) -> Bool {
        guard let answer else { return false }
        return answer.node == node && answer.incarnation.process != own.process
    }

    /// Whether this running process must stop because of an answer from an address.
    public func mustStop(because answer: PeerHello?, at address: String) -> Bool {
        guard let answer, isTaken(answer) else { return false }
        let other = IdentityClaim(address: address, boot: answer.incarnation.boot, process: answer.incarnation.process)
        return own.mustStop(because: other, ringAddress: ringAddress)
    }
}
