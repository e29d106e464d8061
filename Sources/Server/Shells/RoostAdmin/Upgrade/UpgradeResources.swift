import Hummingbird
import RoostAPI
import RoostControl
import RoostRing

/// The versions of the cluster and of its members.
struct UpgradeResources: AdminFeature {
    private struct FinalizeBody: Decodable {
        let version: ClusterVersion
    }

    let control: any NodeControl

    func add(to router: Router<ResourceContext>) {
        router.answer(get: "/admin/v1/upgrade") { _ in try await upgrade() }
        router.answer(post: "/admin/v1/upgrade/finalize") { (body: FinalizeBody) in
            // A silent member may be on its way back to the old release, whatever it offered last.
            if let silent = try await upgrade().members.first(where: { !$0.answers }) {
                throw Denial(RingRequestError.isDead(silent.name))
            }
            return try await control.decide(.raiseVersion(body.version))
        }
    }

    private func upgrade() async throws(Denial) -> UpgradeAnswer {
        // A status follows the hello on its link. In this order, the offer of a node that answered is up to date.
        let statuses = await control.statuses()
        let (record, versions) = await control.read { ($0.record, $0.versions) }
        guard let record else { throw .noRing }
        return UpgradeAnswer(record, versions: versions, statuses: statuses)
    }
}
