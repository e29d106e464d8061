import Hummingbird
import RoostControl
import RoostRing
import RoostTransport

/// The versions of the cluster and of its members.
extension AdminResources {
    private struct FinalizeBody: Decodable {
        let version: ClusterVersion
    }

    func addUpgrade(to router: Router<ResourceContext>) {
        router.get("/admin/v1/upgrade") { _, _ in
            await AdminResources.answer { () async throws(AdminRefusal) in AdminResources.json(try await upgrade()) }
        }
        router.post("/admin/v1/upgrade/finalize") { request, context in
            await AdminResources.answer { () async throws(AdminRefusal) in
                let body = try await AdminResources.body(FinalizeBody.self, of: request, context)
                // A silent member may be on its way back to the old release, whatever it offered last.
                if let silent = try await upgrade().members.first(where: { !$0.answers }) {
                    throw AdminRefusal(RingRequestError.isDead(silent.name))
                }
                return AdminResources.json(try await change(.raiseVersion(body.version)))
            }
        }
    }

    private func upgrade() async throws(AdminRefusal) -> UpgradeAnswer {
        // A status follows the hello on its link. In this order, the offer of a node that answered is up to date.
        let statuses = await control.statuses()
        let (record, versions) = await control.read { ($0.record, $0.versions) }
        guard let record else { throw .noRing }
        return UpgradeAnswer(record, versions: versions, statuses: statuses)
    }
}
