import Hummingbird
import RoostAPI
import ServiceLifecycle

/// Stores the record of changes, and shows it.
struct AuditResources: AdminFeature, Service {
    let audit: AuditTrail
    let store: AuditStore

    func add(to router: Router<ResourceContext>) {
        router.get("/admin/v1/audit") { _, _ in try await Response.detached { await store.read(with: audit.unstored) } }
    }

    func run() async throws {
        try await keep([Task { try await audit.forward(to: store) }])
    }
}
