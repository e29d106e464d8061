import RoostCore
import RoostRegionLinks

/// The connections between regions. Each direction keeps its order, and waits while it is cut.
struct FarNetwork: Sendable {
    /// One process's end of a connection.
    struct End: Hashable, Sendable {
        let node: Int
        let incarnation: Int
        let id: RegionConnectionID
    }

    /// What arrives at an end.
    enum Signal: Sendable {
        case connected
        case frame([UInt8])
        case closed
    }

    /// One direction of a connection.
    struct Pipe: Sendable {
        let from: End
        let to: End
        var lastArrival: Instant = .zero
        var held: [Signal] = []
    }

    /// The pipes on which each node writes, oldest first.
    var pipes: [Int: [Pipe]] = [:]
    /// Pairs of regions, once for each cut, because cuts overlap.
    var cuts: [VirtualNetwork.Route] = []

    func place(of end: End) -> Int? { pipes[end.node]?.firstIndex { $0.from == end } }

    func isCut(_ regions: VirtualNetwork.Route) -> Bool { cuts.contains(regions) || cuts.contains(regions.reversed) }
}
