import Hummingbird
import RoostAPI
import RoostCore
import RoostOverview
import RoostServerCore
import RoostTransport

/// The body of `POST /admin/v1/losses/vanished-files`.
package struct VanishedFilesRequest: Codable, Sendable {
    /// For each file's id, until when the cluster must know the file or its deletion.
    let knownUntilMs: [String: WallTime]
    /// The time of the backup that has them.
    let savedAtMs: WallTime

    package init(knownUntil: [String: WallTime], savedAt: WallTime) {
        (knownUntilMs, savedAtMs) = (knownUntil, savedAt)
    }
}

/// A backup has files of which no node knows. They are a new loss unless they have expired, or a loss explains them.
struct VanishedFilesResource: AdminFeature {
    /// The clock of a file's owner may be ahead.
    private static let margin: TimeSpan = .seconds(3600)
    private static let cause: String = DataLoss.Cause.damagedFile.rawValue
    /// These take files without naming them.
    private static let wideCauses: Set<String> = ["olderCopy", DataLoss.Cause.lostOwners.rawValue]

    let exchange: LossExchange

    func add(to router: Router<ResourceContext>) {
        router.answer(post: "/admin/v1/losses/vanished-files") { (body: VanishedFilesRequest) in
            ["lost": try await record(body)]
        }
    }

    private func record(_ body: VanishedFilesRequest) async throws -> Int {
        guard body.knownUntilMs.keys.allSatisfy({ $0.utf8.count <= 64 }) else {
            throw Denial.badAdminRequest("files must be ids")
        }
        // An accepted loss no longer names its files.
        let isExplained: Bool = exchange.ledger.book.losses.contains {
            if Self.wideCauses.contains($0.cause) { return $0.lastFoundAtMs >= body.savedAtMs }
            return $0.cause == Self.cause && ($0.acceptedAtMs ?? 0) > body.savedAtMs
        }
        var lost = LostData()
        lost.files = body.knownUntilMs.filter { $0.value > WallClock.now + Self.margin }.map(\.key)
        guard !isExplained, !lost.files.isEmpty else { return 0 }
        _ = try await exchange.record(lost, cause: Self.cause)
        return lost.files.count
    }
}
