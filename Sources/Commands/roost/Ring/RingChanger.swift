import ArgumentParser
import RoostConnection
import RoostOperator

/// Plans a change of the ring, asks for confirmation, makes the change and shows its progress.
struct RingChanger {
    let node: NodeOption
    let options: ChangeOptions

    func run(_ verb: RingVerb) async throws {
        do {
            try await change(verb)
        } catch ClientError.refused(_, _, let code, let text) {
            try failed(verb, code: code, text: text)
        }
    }

    private func change(_ verb: RingVerb) async throws {
        var link = ClusterLink(try await node.find(toChange: true).access)
        try await findJoiningNodes(of: verb, link)
        link.learn(try await link.get("/admin/v1/status", as: [NodeReport].self))
        if verb.movesCopies {
            let plan = try await link.post("/admin/v1/ring/plan", RingChangeRequest(verb), as: RingPlan.self)
            if options.json {
                Output.line(try JSONLine.text("plan", plan))
            } else {
                for line in plan.lines(for: verb) { Output.line(line) }
            }
            if !options.yes { try ChangeOptions.ask() }
        }
        let accepted = try await decide(verb, link)
        guard verb.movesCopies, !options.detach else {
            return try say(verb.movesCopies ? .detached : .done, epoch: accepted.epoch, verb)
        }
        if !options.json { Output.line("Decided as epoch \(accepted.epoch); data is moving now.") }
        let end = try await MoveWatch(isJSON: options.json, suffix: node.suffix).run(link) { progress in
            // A node that does not know of the change yet cannot report its end.
            progress.epoch < accepted.epoch ? nil : ChangeOutcome.of(verb, in: progress)
        }
        try say(end, epoch: accepted.epoch, verb)
        guard end == .done else { throw ExitCode.failure }
    }

    /// Posts the change once. A node that does not answer in time may still have decided it.
    private func decide(_ verb: RingVerb, _ link: ClusterLink) async throws -> ChangeAccepted {
        do {
            return try await link.post("/admin/v1/ring/change", RingChangeRequest(verb), as: ChangeAccepted.self)
        } catch let error as ClientError {
            switch error {
            case .timedOut, .connectionLost, .malformedAnswer:
                try failed(verb, code: "OUTCOME_UNKNOWN", text: "\(error)")
            case .invalidAddress, .unreachable, .refused:
                throw error
            }
        }
    }
}
