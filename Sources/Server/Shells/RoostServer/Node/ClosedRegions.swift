import RoostAPI
import RoostAdmin
import RoostRegisters
import ServiceLifecycle

/// Keeps the regions that were closed among the `regions` of `/readyz`. All their sessions still work, and a terminal
/// of release 0.7 finds its device by that list alone.
struct ClosedRegions: Service {
    private static let pause: Duration = .milliseconds(250)

    let registers: any RegisterService
    let health: NodeHealth

    func run() async throws {
        let reading: Task<Void, any Error> = Task.detached {
            for await _ in health.regionChanges {
                while await !read() { try await Task.sleep(for: Self.pause) }
            }
        }
        try await keep([reading])
    }

    private func read() async -> Bool {
        do {
            health.set(closedRegions: try await KnownClusters(in: registers).closedClusters)
            return true
        } catch {
            // The record has no majority, which the cluster's status shows.
            return false
        }
    }
}
