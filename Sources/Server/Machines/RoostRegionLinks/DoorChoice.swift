import RoostCore
import RoostRing

/// Which node of a region serves as this node's door, and when another one takes over.
struct DoorChoice: Sendable {
    /// Heartbeats for which a door may lack a majority. The time doubles while no door has one.
    private static let patienceRange: ClosedRange<Int> = 4...32
    /// Heartbeats for which the usual door must be back before the link returns to it.
    private static let returnBeats: Int = 120

    /// This node's place among the members of its own ring. It spreads the links over the doors.
    var rank: Int = 0
    /// The latest node of the region that has connected to this one.
    var visitor: String?
    private var tried: Set<String> = []
    private var patience: Int = DoorChoice.patienceRange.lowerBound
    private var minorityBeats: Int = 0
    private var awayBeats: Int = 0
    private var lastReturn: (node: NodeID, boot: BootCounter)?

    /// The next address to dial. Each gets its turn before one is repeated.
    mutating func next(members: [Member], seeds: [String]) -> String? {
        let all: [String] = rotated(members.map(\.address)) + rotated(seeds) + (visitor.map { [$0] } ?? [])
        (minorityBeats, awayBeats) = (0, 0)
        if all.allSatisfy(tried.contains) { tried = [] }
        guard let address = all.first(where: { !tried.contains($0) }) else { return nil }
        tried.insert(address)
        return address
    }

    /// Counts a heartbeat of an open link. Returns the reason if it should move to another door.
    mutating func review(_ door: NodeID, at address: String, of nodes: ForeignNodes) -> RegionFailure? {
        guard nodes.reachesMajority else {
            minorityBeats += 1
            guard minorityBeats > patience else { return nil }
            patience = min(2 * patience, Self.patienceRange.upperBound)
            return .noMajority
        }
        (minorityBeats, patience, tried) = (0, Self.patienceRange.lowerBound, [address])
        // Without a return, a rolling restart would leave all links at one or two doors. A firewall may hide the usual
        // door, so each of its starts gets one attempt.
        guard let usual = nodes.path(to: nodes.members[rank % nodes.members.count].id), usual.node != door,
            lastReturn?.node != usual.node || lastReturn?.boot != usual.boot
        else {
            awayBeats = 0
            return nil
        }
        awayBeats += 1
        // The owners of a slot should not all return at once.
        guard awayBeats > Self.returnBeats + 4 * (rank % 32) else { return nil }
        (lastReturn, tried) = ((usual.node, usual.boot), [])
        return .closed
    }

    private func rotated(_ list: [String]) -> [String] {
        list.indices.map { list[($0 + rank) % list.count] }
    }
}
