import RoostCore
import RoostOverview

/// What `roost status`, `doctor` and `setup` take from the overview, because the nodes' statuses do not show it.
struct OverviewChecks {
    /// `StatusPage` and `FeatureChecks` have their own words for these problems.
    private static let shown: Set<String> = [
        "noCluster", "noMajority", "nodeAway", "slowNode", "diskFull", "memoryFull", "wrongClock", "certificate",
        "damage", "move", "settings", "fewCopies", "dataLost", "twoGenerations", "oneWayLinks",
    ]

    /// `nil` if the node gave none.
    let view: Overview?
    private var failure: String = ""

    init(node: NodeOption) async {
        do {
            view = try await Overview.fetch(from: node)
        } catch {
            (view, failure) = (nil, "\(error)")
        }
    }

    var lossLines: [String] {
        guard let view else { return [] }
        guard view.ring != nil else {
            return view.hasLostRing == true ? view.problems.flatMap { [$0.sentence, $0.hint].compactMap { $0 } } : []
        }
        return view.problems.filter { $0.kind == "dataLost" }.map(\.sentence) + view.lossLines
    }

    var generationLines: [String] {
        let problem: Problem? = view?.problems.first { $0.kind == "twoGenerations" }
        return [problem?.sentence, problem?.hint].compactMap { $0 }
    }

    var findings: [Finding] {
        guard let view else { return [unchecked] }
        let untold: [Finding] = view.unknownLosses.map { [Finding(.warning, "cluster", "Not checked: \($0).")] } ?? []
        return view.problems.filter { !Self.shown.contains($0.kind) }.map(Self.finding) + untold
            + otherCertificates(in: view) + view.members.filter(\.answers).map { reading(of: $0, now: view.atMs) }
    }

    /// All that makes `roost status --check` fail.
    func troubles(except kind: String) -> [Finding] {
        view?.problems.filter { $0.severity >= .warning && $0.kind != kind }.map(Self.finding) ?? [unchecked]
    }

    /// `FeatureChecks` sees only this node's client port. The overview may be some seconds behind, so it only warns.
    private func otherCertificates(in view: Overview) -> [Finding] {
        let own: [NodeFigures.Certificate] = view.members.first { $0.name == view.node }?.figures?.certificates ?? []
        let hasPeerCertificate: Bool = own.contains { $0.port == "peer" }
        return view.problems.filter { $0.kind == "certificate" && ($0.nodes != [view.node] || hasPeerCertificate) }
            .map { Finding(.warning, "certificate", $0.sentence) }
    }

    private var unchecked: Finding {
        Finding(.warning, "cluster", "Not checked: losses, disks, backups and other services. \(failure)")
    }

    private static func finding(_ problem: Problem) -> Finding {
        Finding(problem.severity == .critical ? .failed : .warning, "cluster", problem.sentence)
    }

    private func reading(of node: OverviewNode, now: WallTime) -> Finding {
        func age(_ time: WallTime?) -> String {
            guard let time else { return "not yet" }
            let seconds: Double =
                (Double(now.milliseconds) + Double(node.clockAheadMs) - Double(time.milliseconds)) / 1000
            return seconds < 2 ? "just now" : "\(Words.span(seconds: seconds)) ago"
        }
        return Finding(
            node.hasReadDisks(at: now) ? .ok : .warning, "disks",
            "Read in full on \(node.name), to find damage: the log \(age(node.figures?.logCheckedAtMs)), "
                + "the files \(age(node.figures?.mediaCheckedAtMs))."
                + (node.figures?.hasBucket == true ? " Not read: the bytes of the files in S3." : ""))
    }
}
