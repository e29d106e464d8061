import RoostAPI
import RoostAdmin
import RoostCore
import RoostRegisters
import RoostRing
import ServiceLifecycle

/// Keeps the regions that were closed among the `regions` of `/readyz`. All their sessions still work, and a terminal
/// of release 0.7 finds its device by that list alone.
struct ClosedRegions: Service {
    private static let pause: Duration = .milliseconds(250)

    let registers: any RegisterService
    let health: NodeHealth

    func run() async throws {
        let reading: Task<Void, any Error> = Task.detached {
            for await regions in health.regionsAfterChanges {
                while await !read(among: regions) { try await Task.sleep(for: Self.pause) }
            }
        }
        try await keep([reading])
    }

    /// The ring of a restored cluster lacks them. The id then stands for the origin, which only a restore sets apart.
    private func read(among regions: [Region]) async -> Bool {
        do {
            let closed: [ClusterID] = try await Closings(in: registers).emptied.map { (id: ClusterID) -> ClusterID in
                regions.first { $0.id == id }?.origin ?? id
            }
            health.set(closedRegions: closed)
            return true
        } catch {
            // The record has no majority, which the cluster's status shows.
            return false
        }
    }
}
