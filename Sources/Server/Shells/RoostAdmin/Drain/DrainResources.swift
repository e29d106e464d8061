import Hummingbird
import RoostAPI
import RoostControl
import RoostCore
import RoostMembership
import RoostRing

/// Sends this node's clients to other nodes.
package protocol Draining: Sendable {
    var report: DrainReport { get }

    /// Begins a drain, or gives it a new pace.
    func begin(_ pace: DrainPace) async throws
    /// Takes clients again.
    func end()
}

/// The admin resources that drain any node of the cluster.
struct DrainResources: AdminFeature {
    /// What one node asks of another.
    private enum Order: Codable, Sendable {
        case report
        case begin(pace: DrainPace)
        case end
    }

    private struct Body: Decodable {
        let node: String
        let noticeS: Int?
        let overS: Int?
        let force: Bool?
    }

    private static let topic = Topic<Order, DrainReport>("drain", .json, .json)
    private static let unreadable = Denial(
        .unavailable, "OUTCOME_UNKNOWN", "cannot read a node's answer: ask one of the newest release")

    let drain: any Draining
    let control: any NodeControl

    func add(to router: Router<ResourceContext>) {
        control.questions.answer(DrainResources.topic) { [drain] order in
            switch order {
            case .report: break
            case .begin(let pace): try await drain.begin(pace)
            case .end: drain.end()
            }
            return drain.report
        }
        router.answer(get: "/admin/v1/drain") { try await send(.report, to: try await find(in: $0)) }
        router.answer(get: "/admin/v1/drain/plan") { request in
            let pace = try DrainPace(noticeS: number("noticeS", in: request), overS: number("overS", in: request))
            return try await plan(for: try await find(in: request), pace)
        }
        router.answer(post: "/admin/v1/drain") { (body: Body) in try await begin(body) }
        router.answer(post: "/admin/v1/undrain") { (body: Body) in try await send(.end, to: try await find(body.node)) }
    }

    private func begin(_ body: Body) async throws(Denial) -> DrainReport {
        let pace: DrainPace = try DrainPace(noticeS: body.noticeS, overS: body.overS)
        let node: Target = try await find(body.node)
        if let obstacle = try await plan(for: node, pace).obstacle, body.force != true {
            throw Denial(.conflict, "NO_OTHER_NODE", obstacle)
        }
        return try await send(.begin(pace: pace), to: node)
    }

    private func plan(for node: Target, _ pace: DrainPace) async throws(Denial) -> DrainPlan {
        let statuses: [NodeStatus] = await control.statuses()
        let present: [NodeStatus] = statuses.filter(\.isAnswer)
        guard let status = present.first(where: { $0.id == node.id }) else { throw node.silence }
        // This refuses a node of an older release.
        _ = try await send(.report, to: node)
        let drained: Set<NodeID> = try await DrainResources.drained(among: present.map(\.id), asking: control.questions)
        return DrainPlan(status, pace: pace, among: statuses, drained: drained)
    }

    // MARK: Other nodes

    /// Those of the nodes that report a drain, in any phase.
    private static func drained(
        among nodes: [NodeID], asking questions: NodeQuestions
    ) async throws(Denial) -> Set<NodeID> {
        var drained: Set<NodeID> = []
        for (id, reply) in await questions.ask(all: nodes, topic, .report) {
            if case .unreadable = reply { throw unreadable }
            if reply.answer?.isOpen == false { drained.insert(id) }
        }
        return drained
    }

    private func send(_ order: Order, to node: Target) async throws(Denial) -> DrainReport {
        switch await control.questions.ask(node.id, DrainResources.topic, order) {
        case .answered(let report): return report
        case .unreadable: throw DrainResources.unreadable
        case .unsupported: throw node.olderRelease
        case .silent:
            if case .report = order { throw node.silence }
            throw Denial(
                .unavailable, "OUTCOME_UNKNOWN",
                "\(node.name) has not answered, but may have obeyed: try again. A restart ends any drain")
        }
    }

    // MARK: Requests

    private func number(_ name: Substring, in request: Request) throws(Denial) -> Int? {
        guard let text = request.uri.queryParameters[name] else { return nil }
        guard let number = Int(text) else { throw .badAdminRequest("\(name) must be a whole number of seconds") }
        return number
    }

    /// Without `node` in the query, the request is about this node.
    private func find(in request: Request) async throws(Denial) -> Target {
        try await find(request.uri.queryParameters["node"].map { String($0) } ?? control.local.name)
    }

    private func find(_ text: String) async throws(Denial) -> Target {
        let name: String = text.excerpt(bytesMax: 255).lowercased()
        guard name != control.local.name else { return Target(id: control.local.id, name: name) }
        guard let member = try await control.ring().members.first(where: { $0.name == name }) else {
            throw Denial(.missing, "NO_SUCH_NODE", "no member is called \(name): roost status lists them")
        }
        return Target(id: member.id, name: name)
    }
}

/// The node that a request names.
private struct Target {
    let id: NodeID
    let name: String

    var silence: Denial { Denial(.conflict, "NODE_DEAD", "\(name) does not answer: see roost status") }

    var olderRelease: Denial {
        Denial(
            .conflict, "OLDER_RELEASE",
            "\(name) runs a release before 0.6, which cannot drain: just stop it, and its clients move within 2 s")
    }
}
