import RoostCore
import RoostOverview

/// A healthy cluster of five nodes, as n1 sees it at 02:14. Each set of three nodes owns a slot with 5,000 accounts.
struct Scene {
    static let start: WallTime = 1_798_510_440_000

    var machine = OverviewMachine()
    var seconds: UInt64 = 0
    var nodes: [OverviewNode] = []
    var parts: [NodeContribution] = Array(repeating: NodeContribution(), count: 5)
    var move: RingFigures.Move?
    var book = LossBook()
    var untold: [String] = []
    var lacking: Set<String> = []
    var restoringSince: WallTime?

    init() {
        for place in 0..<5 {
            var node = OverviewNode(name: "n\(place + 1)", id: "\(place)")
            (node.standing, node.address, node.release) = ("member", "10.0.0.\(place + 1):7401", "0.6.0")
            (node.slots, node.accounts, node.sessions, node.boot) = (6, 30_000, 1000, 1)
            nodes.append(node)
            parts[place].figures.uptimeMs = 3_600_000
            (parts[place].figures.logCheckedAtMs, parts[place].figures.mediaCheckedAtMs) = (Self.start, Self.start)
            parts[place].figures.logDisk = DiskFigures(
                path: "/srv/my data", freeBytes: 9, totalBytes: 9, reserveBytes: 1)
        }
        parts[0].backup = LastBackup(atMs: Self.start)
        parts[0].backup?.target = "/mnt"
    }

    mutating func lose(_ absence: OverviewNode.Absence, _ places: Int...) {
        for place in places {
            (nodes[place].state, nodes[place].answers, nodes[place].absence) = ("unreachable", false, absence)
            for other in parts.indices { parts[other].figures.unreached.append(nodes[place].name) }
        }
    }

    mutating func loseRegion(_ reason: String, on places: ClosedRange<Int>) {
        for place in parts.indices {
            var link = RegionLinkFigures(name: "asia")
            link.reason = places.contains(place) ? reason : nil
            parts[place].figures.regions = [link]
        }
    }

    mutating func fail(_ service: String) {
        var health = ServiceHealth(failuresMin: 1)
        health.failed("status 503", now: .zero)
        parts[1].services[service] = health.state(now: .zero)
    }

    /// A hundred samples in the bucket with this bound.
    static func samples(upTo seconds: Double) -> Durations {
        Durations(counts: Durations.bounds.map { $0 == seconds ? 100 : 0 } + [0])
    }

    @discardableResult
    mutating func survey(after pause: UInt64 = 0) -> Overview {
        seconds += pause
        let sets: [[Int]] = (0..<32).map { (bits: Int) in (0..<5).filter { bits >> $0 & 1 == 1 } }
        var view = Overview(atMs: Self.start + .seconds(seconds), node: "n1")
        view.ring = RingFigures(
            epoch: 1, version: 8, members: nodes.map(\.name),
            slots: sets.filter { $0.count == 3 }.map { RingFigures.Arc(owners: $0) })
        view.ring?.move = move
        (view.losses, view.lossesUnknownOn) = (book.open.map(LossNote.init), untold)
        (view.nodes, view.backupKnown, view.restoringSinceMs) = (nodes, true, restoringSince)
        let byID = Dictionary(uniqueKeysWithValues: zip(nodes.map(\.id), parts)).filter { !lacking.contains($0.key) }
        return machine.complete(view, with: byID, lacking: lacking, now: .zero + .seconds(seconds))
    }
}
