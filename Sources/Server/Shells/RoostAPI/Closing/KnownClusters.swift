import Hummingbird
import RoostCore
import RoostRegisters

/// The ids by which devices may know this service: those of all regions that it ever had.
///
/// A device keeps the id of its first region. The ring lists former regions too, but no backup has the ring.
package struct KnownClusters: ClusterRecord {
    package static let kind: StoredKind = .regionNote
    package static let key: String = "clusters"

    package private(set) var clusters: [String]
    private var closed: [String]?

    package init(_ ids: [ClusterID] = []) { clusters = ids.map { "\($0)" } }

    package init(in registers: any RegisterService) async throws {
        self = try await registers.record(Self.self, key: Self.key) ?? KnownClusters()
    }

    /// The regions whose closing has ended.
    package var closedClusters: [ClusterID] { (closed ?? []).compactMap { ClusterID($0) } }

    package mutating func add(_ other: KnownClusters?) {
        guard let other else { return }
        clusters = Set(clusters + other.clusters).sorted()
        if let more = other.closed { closed = Set((closed ?? []) + more).sorted() }
    }

    package mutating func set(_ id: ClusterID, isClosed: Bool) {
        closed = (closed ?? []).filter { $0 != "\(id)" } + (isClosed ? ["\(id)"] : [])
    }

    package static func change(in registers: any RegisterService, _ change: (inout KnownClusters) -> Void) async throws
    {
        try await registers.update(Self.self, key: key) { stored in
            var known: KnownClusters = stored ?? KnownClusters()
            change(&known)
            stored = known
        }
    }
}

/// `GET /v1/clusters`
struct KnownClusterResources: ClientFeature {
    let registers: any RegisterService

    var routes: [Route] { [Route("/v1/clusters", [(.get, read)])] }

    func read(_ request: Request, _ context: ResourceContext) async throws -> Response {
        try .uncached(["clusters": try await KnownClusters(in: registers).clusters], request, context)
    }
}
