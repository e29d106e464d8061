import RoostConnection
import RoostCore

/// The parts of a run that a nemesis uses, and the promises that it found broken.
final class NemesisContext {
    let cluster: Cluster
    let workload: Workload
    let users: [Credentials]
    var random: SeededRandom
    /// Broken promises, except for those about messages and stalls.
    private(set) var violations: [String] = []
    /// Whether waits are short, for the short form.
    let isBrief: Bool
    let stopRequest: StopRequest

    init(
        cluster: Cluster, workload: Workload, users: [Credentials], random: SeededRandom, isBrief: Bool,
        stopRequest: StopRequest
    ) {
        self.cluster = cluster
        self.workload = workload
        self.users = users
        self.random = random
        self.isBrief = isBrief
        self.stopRequest = stopRequest
    }

    func violated(_ text: String) {
        violations.append(text)
    }

    func randomNode() -> ClusterNode {
        cluster.nodes[random.below(cluster.nodes.count)]
    }

    func randomUser() -> Int {
        random.below(users.count)
    }

    /// Two different nodes.
    func randomPair() -> (ClusterNode, ClusterNode) {
        let first = random.below(cluster.nodes.count)
        let second = (first + 1 + random.below(cluster.nodes.count - 1)) % cluster.nodes.count
        return (cluster.nodes[first], cluster.nodes[second])
    }

    /// Waits while the fault lasts, for a random time in this range of seconds.
    func last(_ seconds: ClosedRange<Double>) async throws {
        let most = isBrief ? min(seconds.upperBound, seconds.lowerBound + 1) : seconds.upperBound
        let milliseconds = Int((most - seconds.lowerBound) * 1000)
        let chosen = seconds.lowerBound + Double(random.below(milliseconds + 1)) / 1000
        try await stopRequest.sleep(seconds: chosen)
    }
}
