import ArgumentParser
import RoostOperator

/// What a change prints before it starts and after it has ended.
extension RingChanger {
    private struct End: Encodable {
        let outcome: ChangeOutcome
        let epoch: UInt64
    }

    /// How long a node that has just started may need to become known.
    private static let joinTimeout = Duration.seconds(15)

    /// Waits until the nodes to add are known to the cluster.
    func findJoiningNodes(of verb: RingVerb, _ link: ClusterLink) async throws {
        guard !verb.joiningNodes.isEmpty else { return }
        var link = link
        let start = ContinuousClock.now
        while true {
            let reports = try await link.get("/admin/v1/status", as: [NodeReport].self)
            if case .replace(let old, let new) = verb, old == new {
                let named: [NodeReport] = reports.filter { $0.name == new }
                if named.contains(where: { $0.state == "waiting" }) { return }
                guard !named.allSatisfy({ $0.state == "serving" }), .now - start < RingChanger.joinTimeout else {
                    throw ValidationError("a node cannot replace itself, and no new node called \(new) is waiting")
                }
            } else {
                let known: [String] = reports.map(\.name)
                guard let name = verb.joiningNodes.first(where: { !known.contains($0) }) else { return }
                guard .now - start < RingChanger.joinTimeout else {
                    throw Refused(JoiningNode.missing(name, among: reports))
                }
            }
            try await Task.sleep(for: .milliseconds(300))
        }
    }

    /// Prints the outcome.
    func say(_ outcome: ChangeOutcome, epoch: UInt64, _ verb: RingVerb) throws {
        if options.json { return Output.line(try JSONLine.text("end", End(outcome: outcome, epoch: epoch))) }
        switch outcome {
        case .done: Output.line(verb.end(suffix: node.suffix))
        case .calledOff: Output.line("Another change has aborted this one: roost status\(node.suffix)")
        case .detached:
            Output.line("Decided as epoch \(epoch); data is moving now. To watch it: roost rebalance\(node.suffix)")
        }
    }

    /// Prints why the change failed, and ends the command.
    func failed(_ verb: RingVerb, code: String, text: String) throws -> Never {
        let refusal: String = verb.refusal(code: code, text: text, suffix: node.suffix)
        guard options.json else { throw Refused(refusal) }
        Output.line(try JSONLine.text("error", ["code": code, "text": refusal]))
        throw ExitCode.failure
    }
}
