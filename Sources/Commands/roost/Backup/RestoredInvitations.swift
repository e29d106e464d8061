import RoostAPI
import RoostBackup
import RoostOperator

/// The invitations that work after a restore. They stay, because one link may have gone to a thousand people. But the
/// restore may have undone their use or their revocation.
struct RestoredInvitations {
    private static let shownMax: Int = 20
    private static let advice: String = "See roost invite list, and end one with: roost invite revoke ID"

    let admin: AdminClient

    /// `nil` if there are none.
    func warning() async -> String? {
        let list: InvitationAnswer.List
        do {
            list = try await admin.get("/admin/v1/invitations", as: InvitationAnswer.List.self)
        } catch {
            // The restore is complete all the same.
            return "Used or revoked invitations may work again, and cannot be listed now (\(error)). \(Self.advice)"
        }
        let ids: [String] = list.invitations.filter { $0.used < $0.uses }.map(\.id)
        guard !ids.isEmpty else { return nil }
        let shown: String = NameList.abridged(ids, to: Self.shownMax)
        return
            "These invitations are open, even if they were used or revoked in the lost time: \(shown). \(Self.advice)"
    }
}
