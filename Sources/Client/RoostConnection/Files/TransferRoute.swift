import RoostCore

/// Chooses the node for each attempt of a transfer and the wait before it.
struct TransferRoute: Sendable {
    /// The node for the next request.
    private(set) var node: NodeAddress
    private let nodes: [NodeAddress]
    private var backoff = Backoff(longest: .seconds(15))
    private var random: SeededRandom

    /// Attempts without progress after which a transfer ends: about two minutes.
    static let attemptsMax = 14

    /// `nodes` must not be empty.
    init(_ nodes: [NodeAddress], seed: UInt64) {
        precondition(!nodes.isEmpty, "a transfer needs a node")
        self.nodes = nodes
        node = nodes[0]
        random = SeededRandom(seed: seed)
    }

    /// An attempt failed. Returns how long to wait before the next one, which uses another node; `nil` after too many.
    mutating func failed(retryAfter: TimeSpan? = nil) -> TimeSpan? {
        guard backoff.attempts < TransferRoute.attemptsMax else { return nil }
        let others = nodes.filter { $0 != node }
        if !others.isEmpty { node = others[random.below(others.count)] }
        return max(backoff.next(&random), retryAfter ?? TimeSpan(nanoseconds: 0))
    }

    mutating func progressed() {
        backoff.reset()
    }
}
