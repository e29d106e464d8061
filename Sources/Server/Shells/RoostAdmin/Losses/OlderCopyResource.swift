import Hummingbird
import RoostAPI
import RoostControl
import RoostCore
import RoostOverview
import RoostRing
import RoostTransport

/// A backup or an operator has found that the cluster lacks changes. The nodes cannot see that themselves if they
/// run on older copies of their directories. They go on as after any other loss of unknown records.
struct OlderCopyResource: AdminFeature {
    let exchange: LossExchange

    func add(to router: Router<ResourceContext>) {
        router.answer(post: "/admin/v1/losses/older-copy") { (_: [String: String]) in ["id": try await record()] }
        // A mere doubt must not disturb the users.
        router.answer(post: "/admin/v1/losses/unchecked-backup") { (_: [String: String]) in
            ["id": try await exchange.record(LostData(), cause: Loss.uncheckedBackup).id]
        }
    }

    /// The rewind comes first, because no later run asks again once the loss is recorded.
    private func record() async throws -> String {
        let ring: EpochRecord? = await exchange.control.record()
        switch try await exchange.control.change(.rewind(Rewind(at: WallClock.now), from: ring?.restoration)) {
        case .made, .refused: break
        default: throw Denial.retry("the cluster cannot rewind without a majority of its nodes")
        }
        var lost = LostData()
        lost.holdsAllNames = true
        return try await exchange.record(lost, cause: "olderCopy").id
    }
}
