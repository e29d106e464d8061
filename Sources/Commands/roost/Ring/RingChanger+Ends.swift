import ArgumentParser
import RoostConnection
import RoostOperator

/// What a change prints before it starts and after it has ended.
extension RingChanger {
    /// How long a node that has just started may need to become known.
    private static let joinTimeout = Duration.seconds(15)

    /// Waits until the node to add is known to the cluster.
    func findJoiningNode(of verb: RingVerb, _ link: ClusterLink) async throws {
        guard let name = verb.joiningNode else { return }
        var link = link
        let start = ContinuousClock.now
        while true {
            let reports = try await link.get("/admin/v1/status", as: [NodeReport].self)
            if reports.contains(where: { $0.name == name }) { return }
            guard .now - start < RingChanger.joinTimeout else {
                throw Refused(JoiningNode(name: name, nodes: reports, suffix: node.suffix).missing)
            }
            try await Task.sleep(for: .milliseconds(300))
        }
    }

    /// Prints the outcome.
    func say(_ report: ChangeReport, _ verb: RingVerb) throws {
        if options.json { return Output.line(try JSONLine.text("end", report)) }
        switch report.outcome {
        case .done: Output.line(verb.end(suffix: node.suffix))
        case .calledOff: Output.line("Another change has aborted this one: roost status\(node.suffix)")
        case .detached:
            Output.line(
                "Decided as epoch \(report.epoch); data is moving now. To watch it: roost rebalance\(node.suffix)"
            )
        }
    }

    /// Prints why the change failed, and ends the command.
    func failed(_ refusal: Refusal) throws -> Never {
        guard options.json else { throw Refused("\(refusal)") }
        Output.line(try JSONLine.text("error", ["code": refusal.code, "text": "\(refusal)"]))
        throw ExitCode.failure
    }
}
