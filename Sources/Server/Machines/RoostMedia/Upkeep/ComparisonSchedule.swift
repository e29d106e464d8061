import RoostCore

/// When a node compares which slots with which other node.
///
/// A slot stays *open* until the other node has all its files. So an offer that was dropped, or a copy that failed, is
/// repeated without a list of such files.
public struct ComparisonSchedule: Sendable {
    /// Comparisons at once.
    public static let runningMax = 8
    private static let interval = TimeSpan.seconds(3600)
    private static let firstPause = TimeSpan.seconds(1)

    private struct Peer: Sendable {
        var allAt = Instant.zero
        var open: Set<Slot> = []
        var endedAt = Instant.zero
        /// The wait before open slots are compared again. It doubles while some stay open.
        var pause: TimeSpan = ComparisonSchedule.firstPause
    }

    private var peers: [NodeID: Peer] = [:]
    private var running: Set<NodeID> = []

    /// Creates a schedule without nodes.
    public init() {}

    /// A new ring has these nodes: all slots are due with each.
    public mutating func adopt(_ nodes: [NodeID]) {
        peers = Dictionary(nodes.map { ($0, Peer(endedAt: peers[$0]?.endedAt ?? .zero)) }) { first, _ in first }
    }

    /// A node may have missed anything: all slots are due with it.
    public mutating func reopenAll(with node: NodeID) {
        peers[node]?.allAt = .zero
        peers[node]?.pause = ComparisonSchedule.firstPause
    }

    /// A node lacks a file of this slot, or has not answered.
    public mutating func reopen(_ slot: Slot, with node: NodeID) {
        peers[node]?.open.insert(slot)
    }

    /// Starts the due comparison that has waited longest. Its slots are `nil` for all.
    public mutating func start(now: Instant) -> (node: NodeID, slots: [Slot]?)? {
        guard running.count < ComparisonSchedule.runningMax else { return nil }
        let due: [NodeID: Peer] = peers.filter { node, peer in
            let isRepeated: Bool = !peer.open.isEmpty && peer.endedAt + peer.pause <= now
            return !running.contains(node) && (peer.allAt <= now || isRepeated)
        }
        guard let (node, peer) = due.min(by: { ($0.value.endedAt, $0.key) < ($1.value.endedAt, $1.key) }) else {
            return nil
        }
        running.insert(node)
        peers[node]?.open = []
        guard peer.allAt <= now else { return (node, peer.open.sorted()) }
        peers[node]?.allAt = now + ComparisonSchedule.interval
        return (node, nil)
    }

    /// A comparison has ended, and left these slots open.
    public mutating func ended(with node: NodeID, open: Set<Slot>, now: Instant) {
        running.remove(node)
        guard var peer = peers[node] else { return }
        peer.open.formUnion(open)
        peer.endedAt = now
        peer.pause = open.isEmpty ? ComparisonSchedule.firstPause : min(peer.pause * 2, ComparisonSchedule.interval)
        peers[node] = peer
    }
}
