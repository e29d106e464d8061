/// A fault that hits the cluster and is repaired again.
///
/// Each strike injects the fault and then heals it. The stalls of senders during and after the fault are measured
/// separately.
protocol Nemesis {
    /// The name in the report.
    var name: String { get }
    /// The longest time that a sender may wait for its next `sent` during the fault; `nil` if there is no promise.
    var stallSecondsMax: Double? { get }

    /// Seconds of the last fault in which clients could do nothing. They are added to that limit.
    var excusedSeconds: Double { get }
    /// The reason why this machine does not allow the nemesis; `nil` if it does.
    func obstacle(in cluster: Cluster) -> String?
    /// Causes the fault and waits while it lasts. Returns a description of the details.
    mutating func inject(_ context: NemesisContext) async throws -> String
    /// Repairs the fault; does nothing by default. The cluster may need more time to recover afterwards.
    mutating func heal(_ context: NemesisContext) async throws
}

extension Nemesis {
    var stallSecondsMax: Double? { nil }

    var excusedSeconds: Double { 0 }

    func obstacle(in cluster: Cluster) -> String? { nil }

    mutating func heal(_ context: NemesisContext) async throws {}
}
