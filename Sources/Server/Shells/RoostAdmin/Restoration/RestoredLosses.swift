import Hummingbird
import RoostAPI
import RoostCore
import RoostOverview
import RoostRing

/// Takes what a restore lacks into the new cluster's record of losses. Requests add up, and may be repeated.
struct RestoredLosses: AdminFeature {
    private struct Gaps: Decodable {
        let accounts: [String]
        let files: [String]
        let hasUnknown: Bool
    }

    let exchange: LossExchange

    func add(to router: Router<ResourceContext>) {
        router.answer(post: "/admin/v1/restore/losses") { (gaps: Gaps) in ["id": try await record(gaps)] }
    }

    private func record(_ gaps: Gaps) async throws -> String {
        guard await exchange.control.record()?.restoration?.stage == .filling else { throw Denial.noRestoreBegun }
        guard gaps.accounts.allSatisfy({ Address($0) != nil }), gaps.files.allSatisfy({ $0.utf8.count <= 64 }) else {
            throw Denial.badAdminRequest("accounts must be addresses, and files must be ids")
        }
        var lost = LostData()
        (lost.accounts, lost.files, lost.holdsAllNames) = (gaps.accounts, gaps.files, gaps.hasUnknown)
        return try await exchange.record(lost, cause: lost == LostData() ? Loss.uncheckedBackup : "incompleteBackup").id
    }
}
