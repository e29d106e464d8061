import Foundation
import HTTPTypes
import Hummingbird
import NIOCore
import RoostControl
import RoostCore
import RoostMembership
import RoostOverview
import RoostRing
import RoostTransport

/// The admin resources: the state of the cluster, and changes of the ring.
struct AdminResources: Sendable {
    let control: ControlShell
    let metrics: NodeMetrics

    func add(to router: Router<ResourceContext>) {
        router.get("/admin/v1/status") { _, _ in
            let statuses: [NodeStatus] = await control.statuses()
            let figures: [NodeID: NodeFigures] = await ClusterSurveyor.figures(
                of: statuses.filter(\.isAnswer).map(\.id), asking: control.questions)
            return AdminResources.json(statuses.map { NodeStatusAnswer($0, figures: figures[$0.id]) })
        }
        router.get("/admin/v1/ring") { _, _ in
            guard let record = await control.record() else {
                return AdminResources.refuse(.noRing)
            }
            return AdminResources.json(RingAnswer(record))
        }
        router.post("/admin/v1/init") { request, context in
            await AdminResources.answer { () async throws(AdminRefusal) in
                let body = try await AdminResources.body(InitRequest.self, of: request, context)
                return AdminResources.json(RingAnswer(try await initialize(body)))
            }
        }
        router.get("/metrics") { _, _ in
            Response(
                status: .ok, headers: [.contentType: "text/plain; version=0.0.4; charset=utf-8"],
                body: ResponseBody(byteBuffer: ByteBuffer(string: await metrics.text())))
        }
        addChanges(to: router)
        addUpgrade(to: router)
    }

    private func addChanges(to router: Router<ResourceContext>) {
        router.post("/admin/v1/ring/plan") { request, context in
            await AdminResources.answer { () async throws(AdminRefusal) in
                let body = try await AdminResources.body(RingChangeBody.self, of: request, context)
                return AdminResources.json(try await plan(try body.request()))
            }
        }
        router.post("/admin/v1/ring/change") { request, context in
            await AdminResources.answer { () async throws(AdminRefusal) in
                let body = try await AdminResources.body(RingChangeBody.self, of: request, context)
                return AdminResources.json(try await change(try body.request()))
            }
        }
        router.get("/admin/v1/ring/progress") { _, _ in
            guard let record = await control.record() else { return AdminResources.refuse(.noRing) }
            return AdminResources.json(RingProgressAnswer(record, statuses: await control.statuses()))
        }
        router.get("/admin/v1/safe-to-stop") { request, _ in
            guard let name = request.uri.queryParameters["node"] else {
                return AdminResources.refuse(.badRequest("the node is missing: safe-to-stop?node=NAME"))
            }
            return await AdminResources.answer { () async throws(AdminRefusal) in
                AdminResources.json(try await safety(of: String(name)))
            }
        }
    }

    // MARK: Changes of the ring

    private func plan(_ request: RingRequest) async throws(AdminRefusal) -> RingPlanAnswer {
        let statuses = await control.statuses()
        let copies = statuses.reduce(0) { $0 + $1.slots }
        func bytesPerCopy(_ bytes: (NodeStatus) -> Int) -> Int {
            copies > 0 ? statuses.reduce(0) { $0 + bytes($1) } / copies : 0
        }
        let known = await control.read { machine in
            do throws(RingRequestError) {
                let change = try machine.change(for: request)
                return Result<_, RingRequestError>.success((change, machine.record, machine.deadMembers))
            } catch {
                return .failure(error)
            }
        }
        let ground: (change: RingChange, record: EpochRecord?, dead: [NodeID])
        do throws(RingRequestError) {
            ground = try known.get()
        } catch {
            throw AdminRefusal(error)
        }
        guard let record = ground.record else { throw .noRing }
        do throws(RingChangeError) {
            let plan = try ChangePlan(ground.change, of: record, dead: ground.dead)
            return RingPlanAnswer(
                plan, bytesPerCopy: bytesPerCopy(\.logBytes), mediaBytesPerCopy: bytesPerCopy(\.mediaBytes))
        } catch {
            throw AdminRefusal(error)
        }
    }

    func change(_ request: RingRequest) async throws(AdminRefusal) -> RingChangedAnswer {
        let answer: RingChangeAnswer
        do throws(RingRequestError) {
            answer = try await control.change(request)
        } catch {
            throw AdminRefusal(error)
        }
        switch answer {
        case .made(let record): return RingChangedAnswer(epoch: record.number)
        case .refused(let error): throw AdminRefusal(error)
        case .noRing: throw .noRing
        case .busy:
            throw AdminRefusal(
                .tooManyRequests, "TOO_MANY_CHANGES",
                "too many changes are waiting on this node: retry in a few seconds")
        case .unavailable(let answered, let silent):
            throw AdminRefusal(
                .serviceUnavailable, "UNAVAILABLE",
                "the change was not made: \(await voters(answered, silent))")
        case .outcomeUnknown(let answered, let silent):
            throw AdminRefusal(
                .serviceUnavailable, "OUTCOME_UNKNOWN",
                "the change may still be made, so check the ring before you retry: \(await voters(answered, silent))")
        }
    }

    /// Names the voters that answered and those that did not.
    private func voters(_ answered: [NodeID], _ silent: [NodeID]) async -> String {
        guard !silent.isEmpty else { return "all voters answered, but too slowly: check the load and the disks" }
        let members = await control.read { $0.members }
        func names(_ nodes: [NodeID]) -> String {
            nodes.isEmpty
                ? "none"
                : nodes.map { node in
                    members.first { $0.description.id == node }?.description.name ?? node.description
                }.sorted().joined(separator: ", ")
        }
        return "voters that answered: \(names(answered)); voters that did not: \(names(silent))"
    }

    private func safety(of name: String) async throws(AdminRefusal) -> SafeToStopAnswer {
        let (record, dead) = await control.read { ($0.record, $0.deadMembers) }
        guard let record else { throw .noRing }
        guard let member = record.members.first(where: { $0.name == name }) else {
            throw AdminRefusal(.notAMember(name))
        }
        let away = record.members.filter { dead.contains($0.id) && $0.id != member.id }.map(\.name).sorted()
        let running: [Member] = record.members.filter { !dead.contains($0.id) }
        let drained: Set<NodeID> = try await DrainResources.drained(among: running.map(\.id), asking: control.questions)
        return SafeToStopAnswer(
            node: name, StopSafety(of: member.id, in: RingTable(record), dead: dead.filter { $0 != member.id }),
            dead: away, members: record.members.count
        ).considering(drained: running.filter { drained.contains($0.id) }.map(\.name), running: running.map(\.name))
            .considering(repairsIn: await control.statuses(isExact: false))
    }

    static func answer(_ body: () async throws(AdminRefusal) -> Response) async -> Response {
        do throws(AdminRefusal) {
            return try await body()
        } catch {
            return refuse(error)
        }
    }

    /// Like ``answer(_:)``, for work that throws other errors too.
    static func refusing(_ body: () async throws -> Response) async throws -> Response {
        do {
            return try await body()
        } catch let refusal as AdminRefusal {
            return refuse(refusal)
        }
    }

    /// Creates a cluster from the waiting nodes.
    func initialize(_ body: InitRequest, restoration: Restoration? = nil) async throws(AdminRefusal) -> EpochRecord {
        guard (1...Limits.membersMax).contains(body.expect) else {
            throw .badRequest("expect must be 1 to \(Limits.membersMax)")
        }
        let slots = body.slots ?? SlotCount.standard.value
        guard let slotCount = SlotCount(slots) else {
            throw .badRequest(
                "slots must be a power of two from \(SlotCount.least) to \(SlotCount.most), not \(slots)")
        }
        let wait = body.waitS ?? InitRequest.waitSecondsMax
        guard (0...InitRequest.waitSecondsMax).contains(wait) else {
            throw .badRequest("waitS must be 0 to \(InitRequest.waitSecondsMax)")
        }
        let answer: InitAnswer = await control.initialize(
            expected: body.expect, slotCount: slotCount, restoration: restoration, timeout: .seconds(UInt64(wait)))
        switch answer {
        case .made(let record):
            return record
        case .exists(let cluster, let epoch):
            throw AdminRefusal(.conflict, "HAS_RING", "this node is already in cluster \(cluster), at epoch \(epoch)")
        case .busy:
            throw AdminRefusal(.conflict, "INIT_UNDER_WAY", "another init is already running on this node")
        case .tooFewNodes(let found, let expected):
            throw AdminRefusal(
                .serviceUnavailable, "TOO_FEW_NODES",
                "found \(found) of \(expected) nodes: start the others with seeds that lead to this one")
        case .impossible(let error):
            throw AdminRefusal(.conflict, "IMPOSSIBLE", "these nodes cannot form a ring: \(error)")
        }
    }

    /// Decodes the JSON body of a request.
    static func body<Value: Decodable>(
        _ type: Value.Type, of request: Request, _ context: ResourceContext
    ) async throws(AdminRefusal) -> Value {
        do {
            return try await context.requestDecoder.decode(type, from: request, context: context)
        } catch {
            throw .badRequest("the body is not the expected JSON: see the manual's page about the admin API")
        }
    }

    static func refuse(_ refusal: AdminRefusal) -> Response {
        refuse(refusal.status, refusal.code, refusal.text)
    }

    private static func refuse(_ status: HTTPResponse.Status, _ code: String, _ text: String) -> Response {
        var response = json(["error": ["code": code, "text": text]])
        response.status = status
        return response
    }

    static func json(_ value: some Encodable) -> Response {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys]
        do {
            let body = ByteBuffer(bytes: try encoder.encode(value))
            return Response(
                status: .ok, headers: [.contentType: "application/json; charset=utf-8"],
                body: ResponseBody(byteBuffer: body))
        } catch {
            preconditionFailure("an answer could not be encoded as JSON: \(error)")
        }
    }
}
