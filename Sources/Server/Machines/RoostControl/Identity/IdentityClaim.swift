import RoostCore

/// A running process that uses a node's identity. It has answered just now; older information does not count.
public struct IdentityClaim: Equatable, Sendable {
    /// The address where it answered. For this process, its own address.
    public var address: String
    /// Its boot counter.
    public var boot: BootCounter
    /// A random number drawn at its start.
    public var process: UInt64

    /// Makes a claim.
    public init(address: String, boot: BootCounter, process: UInt64) {
        self.address = address
        self.boot = boot
        self.process = process
    }

    /// Whether this process must stop because another one uses its identity.
    ///
    /// The process at the address in the ring stays. If neither is there, the one with the higher boot counter stops,
    /// because the copy of a running node's directory was opened once more than the original. A copy of an older state
    /// may have been opened less often. Then peers remember more of it and refuse it as well. So at worst both
    /// processes stop, and none serves incomplete data.
    /// - Parameters:
    ///   - other: the process that answered.
    ///   - ringAddress: the node's address according to the current ring.
    /// - Returns: true for exactly one of the two, if both know of each other.
    public func mustStop(because other: IdentityClaim, ringAddress: String?) -> Bool {
        guard other.process != process else { return false }
        if address == ringAddress { return false }
        if other.address == ringAddress { return true }
        return (boot, process) > (other.boot, other.process)
    }

    /// Where a starting process must look for another one with its identity before it sends anything: the address in
    /// the ring, and the directory's last address, unless they are its own.
    public static func suspectAddresses(own: String, ring: String?, last: String?) -> [String] {
        var addresses: [String] = []
        for address in [ring, last].compactMap({ $0 }) where address != own && !addresses.contains(address) {
            addresses.append(address)
        }
        return addresses
    }
}
