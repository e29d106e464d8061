import RoostCore
import RoostOverview
import RoostRing
import RoostTransport
import Synchronization

/// The node's health for monitoring. Each part of the node sets its own line, and reading never waits for any of them.
final class NodeHealth: HealthService {
    /// The parts that can keep the node from serving clients.
    enum Part: Int, CaseIterable, Sendable {
        /// The node is still reading its data directory.
        case start
        /// It has no ring.
        case ring
        /// Its cluster is being restored.
        case restore
        /// It cannot reach the nodes that its clients need.
        case reach
        /// A read, write or sync does not return.
        case disk
        /// An operator drains it.
        case drain
        /// It is stopping.
        case stop
    }

    private struct State {
        var lines: [String?] = Array(repeating: nil, count: Part.allCases.count)
        var pulses: [LoopLiveness] = []
        var cluster: ClusterID?
        var regions: [ClusterID] = []
        var formerRegions: [ClusterID] = []
        var closedRegions: [ClusterID] = []
        var arrears: [String] = []
        var isDrained: Bool = false
        var observer: (@Sendable () -> Void)?
    }

    let gate = RestorationGate()
    /// Tells of each ring of a cluster that has or may have had regions.
    let regionChanges: AsyncStream<Void>
    private let changes: AsyncStream<Void>.Continuation
    private let state = Mutex(State())
    private let recordsReplayed = Atomic<Int>(0)

    init() { (regionChanges, changes) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1)) }

    /// Sets the reason why this part keeps the node from serving clients; `nil` if it does not.
    func set(_ part: Part, _ reason: String?) {
        let observer = state.withLock { state -> (@Sendable () -> Void)? in
            guard state.lines[part.rawValue] != reason else { return nil }
            state.lines[part.rawValue] = reason
            return state.observer
        }
        observer?()
    }

    /// Calls `observer` after each change of a reason, on the thread that made it. It must not wait.
    func observe(_ observer: @escaping @Sendable () -> Void) {
        state.withLock { $0.observer = observer }
    }

    /// Notes that the start has read more records of the log.
    func replayed(records: Int) {
        recordsReplayed.wrappingAdd(records, ordering: .relaxed)
    }

    /// The node's state for its supervisor.
    var condition: SupervisorMachine.Condition {
        let (lines, pulses) = state.withLock { ($0.lines, $0.pulses) }
        let phase: SupervisorMachine.Phase =
            if lines[Part.stop.rawValue] != nil {
                .stopping
            } else if lines[Part.start.rawValue] != nil {
                .starting(recordsReplayed: recordsReplayed.load(ordering: .relaxed))
            } else {
                .running
            }
        let stuck = NodeHealth.stuck(pulses, for: Limits.loopSilenceMax)
        return .init(phase: phase, obstacles: lines.compactMap { $0 } + stuck, isStuck: !stuck.isEmpty)
    }

    /// Follows a new ring. Call it before the shards get the ring.
    func adopt(_ record: EpochRecord) {
        gate.follow(record.restoration)
        // A device keeps the id of its first region, also after its user has moved out and that region was unlinked.
        let regions: [ClusterID] = record.otherRegions.map(\.origin)
        let former: [ClusterID] = record.regions.map(\.origin).filter { $0 != record.origin && !regions.contains($0) }
        state.withLock { ($0.cluster, $0.regions, $0.formerRegions) = (record.origin, regions, former) }
        if !isRestoring, record.restoration != nil || !record.regions.isEmpty { changes.yield() }
        set(.restore, isRestoring ? Overview.restoreObstacle : nil)
    }

    func set(closedRegions: [ClusterID]) { state.withLock { $0.closedRegions = closedRegions } }

    func set(arrears: [String]) { state.withLock { $0.arrears = arrears } }

    func set(isDrained: Bool) { state.withLock { $0.isDrained = isDrained } }

    /// Watches whether these event loops still do their work.
    func watch(_ pulses: [LoopLiveness]) {
        state.withLock { $0.pulses = pulses }
    }

    var cluster: ClusterID? { state.withLock { $0.cluster } }

    var regions: [ClusterID] {
        let (own, linked, closed): (ClusterID?, [ClusterID], [ClusterID]) = state.withLock {
            ($0.cluster, $0.regions, $0.closedRegions)
        }
        return linked + closed.filter { $0 != own && !linked.contains($0) }
    }

    var formerRegions: [ClusterID] { state.withLock { $0.formerRegions } }

    var arrears: [String] { state.withLock { $0.arrears } }

    var isDrained: Bool { state.withLock { $0.isDrained } }

    var isRestoring: Bool { gate.isClosed }

    var obstacles: [String] { condition.obstacles }

    var faults: [String] {
        NodeHealth.stuck(state.withLock { $0.pulses }, for: Limits.loopSilenceFatal)
    }

    private static func stuck(_ pulses: [LoopLiveness], for span: TimeSpan) -> [String] {
        let count = pulses.count { $0.silence > span }
        return count == 0 ? [] : ["\(count) of \(pulses.count) event loops are stuck"]
    }
}
