import Foundation
import RoostConnection
import RoostOperator
import RoostOverview
import RoostServerCore

extension Overview {
    /// A node answers within about a second, also while others hang.
    private static let answerSeconds: Int = 8

    static func fetch(from node: NodeOption) async throws -> Overview {
        try await fetch(through: try await node.find().access)
    }

    static func fetch(through access: OperatorAccess) async throws -> Overview {
        let resources: NodeResources = access.resources(answerSeconds: answerSeconds)
        do {
            return try await resources.get("/admin/v1/overview", as: Overview.self)
        } catch ClientError.refused(_, status: 404, _, _) {
            throw Refused("\(access.address) has no overview. Ask the admin port of a node with release 0.6 or later.")
        } catch ClientError.unreachable(let url, let reason) {
            throw Refused(
                "Cannot reach \(url): \(reason). Run `sudo systemctl start roost` there, or ask another node.")
        } catch is DecodingError {
            throw Refused("The answer of \(access.address) is no overview. Check that this is a node's admin port.")
        }
    }

    /// A sentence about the nodes that run a draft; empty if none does.
    var draftLines: [String] {
        let names: [String] = nodes.filter { $0.release?.hasSuffix(RoostVersion.draftSuffix) == true }.map(\.name)
        guard !names.isEmpty else { return [] }
        return ["A draft runs on \(names.joined(separator: ", ")). It is not optimized, and only for trying Roost."]
    }

    /// Whose data is lost, as far as that is known.
    var lossLines: [String] {
        (losses ?? []).compactMap { loss in loss.whose.map { "  The loss \(loss.id) concerns \($0)." } }
    }

    /// A table of all regions; empty if there is no other.
    var regionLines: [String] {
        guard let region, let regions else { return [] }
        let own: [String] = [region, "this region", "\(members.count - away.count) of \(members.count)", "-", "-"]
        let others: [[String]] = regions.map { other in
            [
                other.name, other.state, other.members > 0 ? "\(other.reached) of \(other.members)" : "-",
                other.roundTripMs.map { String(format: $0 < 10 ? "%.1f ms" : "%.0f ms", $0) } ?? "-",
                "\(other.waiting)",
            ]
        }
        return TextTable(["REGION", "STATE", "NODES", "ROUND TRIP", "WAITING"], [own] + others).lines
    }

    /// The headline, and one line for each further problem.
    func problemLines(withHints: Bool) -> [String] {
        let head: [String] = problems.first?.sentence == headline ? [] : ["OK: \(headline)"]
        return head
            + problems.flatMap { problem -> [String] in
                let line: String = "\(problem.severity.rawValue.uppercased()): \(problem.sentence)"
                guard withHints, let hint = problem.hint else { return [line] }
                return [line] + (problem.kind == "dataLost" ? lossLines : []) + ["  \(hint)"]
            }
    }
}
