import Logging
import Metrics
import RoostCore
import RoostMessages
import RoostRegionLinks
import RoostRing
import RoostTransport

/// Counts the traffic of the links between regions, and logs their changes.
struct RegionMonitor {
    enum Direction: String, CaseIterable {
        case sent, received
    }

    private enum Kind: String, CaseIterable {
        case message, group, link
    }

    private struct Series: Hashable {
        let region: ClusterID
        let direction: Direction
        let kind: Kind
    }

    private let logger: Logger
    private var names: [ClusterID: String] = [:]
    private var counters: [Series: (frames: Counter, bytes: Counter)] = [:]
    private var doors: [ClusterID: String] = [:]
    private var repeated = RepeatedMessageFilter()

    init(logger: Logger) {
        self.logger = logger
    }

    mutating func adopt(_ regions: [Region]) {
        for region in regions where names.updateValue(region.name, forKey: region.id) == nil {
            for direction in Direction.allCases {
                for kind in Kind.allCases {
                    let labels: [(String, String)] = [
                        ("other_region", region.name), ("direction", direction.rawValue), ("kind", kind.rawValue),
                    ]
                    counters[Series(region: region.id, direction: direction, kind: kind)] = (
                        Counter(label: "roost_region_frames_total", dimensions: labels),
                        Counter(label: "roost_region_bytes_total", dimensions: labels)
                    )
                }
            }
        }
    }

    func count(_ frame: RegionFrame, bytes: Int, _ direction: Direction, in region: ClusterID?) {
        var kind = Kind.link
        if case .parcel(let parcel) = frame { kind = if case .fanOut = parcel.message { .group } else { .message } }
        guard let region, let pair = counters[Series(region: region, direction: direction, kind: kind)] else { return }
        pair.frames.increment()
        pair.bytes.increment(by: bytes)
    }

    mutating func note(_ states: [RegionState]) {
        for state in states {
            let former: String? = exchange(&doors[state.region.id], with: state.door)
            if let door = state.door, door != former {
                logger.info("link to a region up", metadata: ["region": "\(state.region.name)", "door": "\(door)"])
            } else if state.door == nil, former != nil {
                logger.warning("link to a region down", metadata: ["region": "\(state.region.name)"])
            }
            if let failure = state.failure, failure != .closed { note(failure, detail: nil, in: state.region.id) }
        }
    }

    mutating func note(_ failure: RegionFailure, detail: String?, in region: ClusterID?) {
        let name: String = region.flatMap { names[$0] } ?? "unknown"
        guard repeated.shouldLog("\(name) \(failure)", now: .now) else { return }
        var metadata: Logger.Metadata = ["region": "\(name)", "reason": "\(failure)"]
        if let detail { metadata["detail"] = "\(detail.prefix(200))" }
        logger.warning("a link to a region has failed: see roost status", metadata: metadata)
    }
}
