import NIOHTTP1
import RoostConnection
import RoostCore
import RoostDevice
import RoostEncryption

/// An admin's device repeats the removals that a restore of the server has undone. It adds nobody, because a server
/// can claim a restore.
extension RoostClient {
    /// Throws if it must be called again.
    func repairGroups() async throws(Failure) {
        for (group, repair) in try read({ try $0.groupRepairs() }) {
            do throws(Failure) {
                try await carryOut(repair, in: group)
            } catch {
                // A refusal is final. The history shows the person what is left to do.
                guard case .refused(let code, _) = error, code != "RATE_LIMITED" else { throw error }
            }
            try read { try $0.setRepair(nil, of: group) }
        }
    }

    private func carryOut(_ repair: GroupRepair, in id: String) async throws(Failure) {
        let address = try RoostClient.groupAddress(id)
        let own = try credentials().user
        let shown = try await request(.GET, "/v1/groups/\(address)", as: GroupAnswer.self)
        guard shown.members.contains(where: { $0.user == own && $0.admin }) else { return }
        // In a later version the link may be a new one.
        let version = "\(repair.version)"
        if shown.version == version, shown.hasLink, !repair.isLinkOpen { try await revokeLink(to: id) }
        for member in shown.members where member.since == version && repair.returned.contains(member.user) {
            do throws(Failure) {
                try await remove(member.user, from: id)
            } catch {
                guard case .refused("NOT_IN_GROUP", _) = error else { throw error }
            }
        }
        // An interrupted attempt, or another device, may have made changes whose events are still on their way.
        let latest = try await request(.GET, "/v1/groups/\(address)", as: MembersAnswer.self).version
        try await waitForList(of: id) { $0.version >= latest }
        guard let list = machine?.encryption.keys.members(of: address), repair.allows(list) else { return }
        try trust(id)
        try step { _ in machine?.confirmMembers(of: address, now: now) }
    }
}
