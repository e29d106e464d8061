import Hummingbird
import RoostAPI
import RoostCore
import RoostRing

/// The body of `POST /admin/v1/restore/seams`.
package struct SeamsQuestion: Codable, Sendable {
    let cursor: Int
    let hasChanges: Bool?

    package init(cursor: Int, hasChanges: Bool) { (self.cursor, self.hasChanges) = (cursor, hasChanges) }
}

/// Its answer.
package struct SeamsAnswer: Codable, Sendable {
    package var next: Int?
    /// The names that have left a group.
    package var unseated: [String] = []
}

/// Runs `BackupSeams` for a restore, in pages: a large cluster takes minutes.
struct RestoredSeams: AdminFeature {
    let control: any NodeControl
    let accounts: LostAccounts
    let loss: RegionLoss

    func add(to router: Router<ResourceContext>) {
        router.answer(post: "/admin/v1/restore/seams") { (page: SeamsQuestion) in try await close(page) }
    }

    private func close(_ page: SeamsQuestion) async throws -> SeamsAnswer {
        guard let restoration = await control.record()?.restoration, restoration.stage == .filling else {
            throw Denial.noRestoreBegun
        }
        // A region's lists also name the people of other regions. Its link, or its opening alone, searches instead.
        guard try await control.ring().regions.isEmpty, try await control.registers.record(RegionNote.self) == nil,
            try await KnownClusters(in: control.registers).clusters.isEmpty
        else { return SeamsAnswer() }
        let seams: BackupSeams = BackupSeams(
            registers: control.registers(isGated: false), random: accounts.admission.random,
            backupAt: restoration.backupAt, hasChanges: page.hasChanges == true, lost: try await loss.closedScope())
        let (wholes, next): ([Address], Int?) = try await accounts.walk().page(at: page.cursor)
        // Away from the event loop of the admin port.
        let unseated: [UserName] = try await Task.detached {
            if page.cursor == 0 { try await seams.endInvitationsOfStrangers() }
            return try await seams.close(in: wholes)
        }.value
        return SeamsAnswer(next: next, unseated: Set(unseated.map(\.text)).sorted())
    }
}
