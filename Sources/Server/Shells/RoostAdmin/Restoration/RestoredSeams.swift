import Hummingbird
import RoostAPI
import RoostCore
import RoostRing

/// Fits the restored groups and contacts to the accounts, in pages: a large cluster takes minutes.
struct RestoredSeams: AdminFeature {
    private struct Page: Decodable {
        let cursor: Int
    }

    private struct Answer: Encodable {
        let next: Int?
    }

    let control: any NodeControl
    let accounts: LostAccounts
    let loss: RegionLoss

    func add(to router: Router<ResourceContext>) {
        router.answer(post: "/admin/v1/restore/seams") { (page: Page) in Answer(next: try await close(page.cursor)) }
    }

    private func close(_ cursor: Int) async throws -> Int? {
        guard let restoration = await control.record()?.restoration, restoration.stage == .filling else {
            throw Denial.noRestoreBegun
        }
        // A region's lists also name the people of other regions. Its link, or its opening alone, searches instead.
        guard try await control.ring().regions.isEmpty, try await control.registers.record(RegionNote.self) == nil,
            try await KnownClusters(in: control.registers).clusters.isEmpty
        else { return nil }
        let seams: BackupSeams = BackupSeams(
            registers: control.registers(isGated: false), random: accounts.admission.random,
            backupAt: restoration.backupAt, lost: try await loss.closedScope())
        let (wholes, next): ([Address], Int?) = try await accounts.walk().page(at: cursor)
        // Away from the event loop of the admin port.
        try await Task.detached { try await seams.close(in: wholes) }.value
        return next
    }
}
