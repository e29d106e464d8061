import RoostAPI
import RoostAdmin
import ServiceLifecycle

/// Finishes the deletions of accounts whose request has failed, or whose node has died.
struct DeletionRounds: Service {
    /// Longer than a request needs from its note to the closing of the account.
    private static let pause: Duration = .seconds(30)

    let deletion: AccountDeletion

    func run() async throws {
        let rounds: Task<Void, any Error> = Task.detached {
            var open: OpenDeletions = OpenDeletions()
            while true {
                try await Task.sleep(for: Self.pause)
                do {
                    open = try await deletion.resume(after: open)
                } catch {
                    // The list has no majority, which the cluster's status shows. The next round tries again.
                }
            }
        }
        try await keep([rounds])
    }
}
