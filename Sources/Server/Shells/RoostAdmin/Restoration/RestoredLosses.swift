import Hummingbird
import RoostAPI
import RoostCore
import RoostMembership
import RoostOverview
import RoostRing
import RoostTransport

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
        let new = Loss(
            key: LossLedger.newKey(), cause: "incompleteBackup",
            node: exchange.control.local.name, nodeID: exchange.control.local.id.description, at: WallClock.now)
        let loss: Loss = exchange.ledger.edit { $0.record(lost, in: new) }
        guard await exchange.ledger.save() else {
            throw Denial.retry("this node cannot store the loss: check its disk")
        }
        await exchange.spread()
        return loss.id
    }
}
