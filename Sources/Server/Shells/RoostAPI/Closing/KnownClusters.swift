import Hummingbird
import RoostRegisters

/// The ids by which devices may know this service: those of all regions that it ever had.
///
/// A device keeps the id of its first region. The ring lists former regions too, but no backup has the ring.
package struct KnownClusters: ClusterRecord {
    package static let kind: StoredKind = .regionNote
    package static let key: String = "clusters"

    let clusters: [String]

    package static func all(in registers: any RegisterService) async throws -> [String] {
        try await registers.record(Self.self, key: key)?.clusters ?? []
    }

    package static func add(_ ids: [String], to registers: any RegisterService) async throws {
        try await registers.update(Self.self, key: key) {
            $0 = KnownClusters(clusters: Set(ids).union($0?.clusters ?? []).sorted())
        }
    }
}

/// `GET /v1/clusters`
struct KnownClusterResources: ClientFeature {
    let registers: any RegisterService

    var routes: [Route] { [Route("/v1/clusters", [(.get, read)])] }

    func read(_ request: Request, _ context: ResourceContext) async throws -> Response {
        try .uncached(["clusters": try await KnownClusters.all(in: registers)], request, context)
    }
}
