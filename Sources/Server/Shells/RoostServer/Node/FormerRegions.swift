import RoostAPI
import RoostAdmin
import RoostCore
import RoostRegisters
import ServiceLifecycle

/// Gives `/readyz` the regions from before a restore, which the new ring lacks. A terminal of release 0.7 finds its
/// device by that list alone.
struct FormerRegions: Service {
    private static let pause: Duration = .seconds(1)

    let registers: any RegisterService
    let health: NodeHealth

    func run() async throws {
        let reading: Task<Void, any Error> = Task.detached {
            for await _ in health.restoredRings {
                while await !read() { try await Task.sleep(for: Self.pause) }
            }
        }
        try await keep([reading])
    }

    private func read() async -> Bool {
        do {
            health.set(formerRegions: try await KnownClusters.all(in: registers).compactMap { ClusterID($0) })
            return true
        } catch {
            // The list has no majority, which the cluster's status shows.
            return false
        }
    }
}
