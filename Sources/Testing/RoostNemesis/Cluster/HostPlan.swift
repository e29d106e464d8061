import RoostCore

/// The addresses and clocks of the hosts of a run, as its seed determines them.
package struct HostPlan: Sendable {
    /// How the nodes address each other. Three consecutive seeds cover all forms.
    package let addressing: Network.Addressing
    /// The host whose clock is far off. It is only one, because the nodes trust the majority of clocks.
    private let wrongHost: Int
    private let seed: UInt64

    /// Creates the plan for a run with at least three hosts.
    package init(seed: UInt64) {
        let forms = Network.Addressing.allCases
        addressing = forms[Int(seed % UInt64(forms.count))]
        var random = SeededRandom(seed: seed)
        wrongHost = 1 + random.below(3)
        self.seed = random.next()
    }

    /// The seconds by which the clock of a host is ahead, or behind if negative: one to two hours on one host, and up
    /// to two seconds on the others.
    package func clockAhead(_ host: Int) -> Int {
        var random = SeededRandom(seed: seed ^ UInt64(host))
        let seconds = host == wrongHost ? 3600 + random.below(3601) : random.below(3)
        return random.below(2) == 0 ? seconds : -seconds
    }
}
