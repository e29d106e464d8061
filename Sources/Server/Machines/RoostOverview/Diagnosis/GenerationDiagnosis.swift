/// Says which nodes must stop when those from before and after a restore run side by side.
struct GenerationDiagnosis {
    private let members: [OverviewNode]
    private let others: [OtherGeneration]

    init(members: [OverviewNode]) {
        self.members = members
        others = members.flatMap { $0.figures?.otherGenerations ?? [] }
    }

    /// Whether a restore has taken this cluster's place. Nobody must then start or replace its absent members.
    var isReplaced: Bool { others.contains { $0.isNewer == true } }

    var finding: Finding? {
        guard !others.isEmpty else { return nil }
        let addresses: String = Words.list(Set(others.map(\.address)).sorted())
        let running: [OverviewNode] = members.filter(\.answers)
        var finding = Finding(
            kind: .twoGenerations, severity: .critical, nodes: running,
            cause: "another generation of this cluster runs at \(addresses)",
            effect: "people on one side get no messages from the other",
            advice: "choose the side that stays, and on each host of the other one run",
            command: "sudo systemctl disable --now roost",
            hint: "The two cannot be merged. If the restore was only a trial, stop the restored nodes instead. "
                + "A stopped host can join again with an empty data directory.")
        if isReplaced {
            finding.cause = "this cluster was restored at \(addresses), and its old nodes still run"
            finding.advice = "unless the restore was a trial, on the old nodes (\(running.names)), run"
        } else if others.allSatisfy({ $0.isNewer == false }) {
            finding.cause = "old nodes from before the restore run at \(addresses)"
            finding.advice = "unless the restore was a trial, on their hosts, run"
        }
        return finding
    }
}
