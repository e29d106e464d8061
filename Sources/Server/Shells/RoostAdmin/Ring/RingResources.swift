import Hummingbird
import RoostAPI
import RoostControl
import RoostCore
import RoostMembership
import RoostOverview
import RoostRing

/// The state of the cluster, and changes of the ring.
struct RingResources: AdminFeature {
    let control: any NodeControl
    let surveyor: ClusterSurveyor

    func add(to router: Router<ResourceContext>) {
        router.answer(get: "/admin/v1/status") { _ in await status() }
        router.answer(get: "/admin/v1/ring") { _ in RingAnswer(try await control.ring()) }
        router.answer(post: "/admin/v1/init") { (body: InitRequest) in RingAnswer(try await control.createCluster(body))
        }
        router.answer(post: "/admin/v1/ring/plan") { (body: RingChangeBody) in try await plan(try body.request()) }
        router.answer(post: "/admin/v1/ring/change") { (body: RingChangeBody) in
            try await control.decide(try body.request())
        }
        router.answer(get: "/admin/v1/ring/progress") { _ in
            RingProgressAnswer(try await control.ring(), statuses: await control.statuses())
        }
        router.answer(get: "/admin/v1/safe-to-stop") { request in
            guard let name = request.uri.queryParameters["node"] else {
                throw Denial.badAdminRequest("the node is missing: safe-to-stop?node=NAME")
            }
            return try await safety(of: String(name))
        }
    }

    private func status() async -> [NodeStatusAnswer] {
        let statuses: [NodeStatus] = await control.statuses()
        let figures: [NodeID: NodeFigures] = await ClusterSurveyor.figures(
            of: statuses.filter(\.isAnswer).map(\.id), asking: control.questions)
        return statuses.map { NodeStatusAnswer($0, figures: figures[$0.id]) }
    }

    private func plan(_ request: RingRequest) async throws(Denial) -> RingPlanAnswer {
        let statuses = await control.statuses()
        let copies = statuses.reduce(0) { $0 + $1.slots }
        func bytesPerCopy(_ bytes: (NodeStatus) -> Int) -> Int {
            copies > 0 ? statuses.reduce(0) { $0 + bytes($1) } / copies : 0
        }
        let (change, record, dead) = await control.read { machine in
            let change: Result<RingChange, Denial>
            do throws(RingRequestError) {
                change = .success(try machine.change(for: request))
            } catch {
                change = .failure(Denial(error))
            }
            return (change, machine.record, machine.deadMembers)
        }
        let wanted: RingChange = try change.get()
        guard let record else { throw .noRing }
        do throws(RingChangeError) {
            let plan = try ChangePlan(wanted, of: record, dead: dead)
            return RingPlanAnswer(
                plan, bytesPerCopy: bytesPerCopy(\.logBytes), mediaBytesPerCopy: bytesPerCopy(\.mediaBytes))
        } catch {
            throw Denial(error)
        }
    }

    private func safety(of name: String) async throws(Denial) -> SafeToStopAnswer {
        let unknown = Denial(.notAMember(name))
        // By the ring, because a replaced namesake may still claim to be a member.
        guard let member = try await control.ring().members.first(where: { $0.name == name }) else { throw unknown }
        // The survey must have no older ring.
        await surveyor.forgetLatest()
        let view: Overview = await surveyor.overview(ageMax: .seconds(0))
        guard let node = view.nodes.first(where: { $0.id == member.id.description }) else { throw unknown }
        return SafeToStopAnswer(node: name, safe: node.safeToStop, reason: node.stopReason)
    }
}
