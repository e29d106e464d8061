import RoostCore
import RoostRegisters
import RoostServerCore
import RoostTransport

/// Repeats in a restored region what other regions' deletions and releases have done to its groups and contacts since
/// the backup. Otherwise a name's next holder would inherit them.
package struct FormerHolders: Sendable {
    private let backupAt: WallTime
    private let groups: GroupAccess
    private let departure: GroupDeparture

    private var accounts: AccountAccess { groups.accounts }

    package init(since backupAt: WallTime, admission: Admission) {
        (self.backupAt, groups) = (backupAt, admission.groups)
        departure = GroupDeparture(registers: admission.registers, passwords: admission.random)
    }

    package func remove(fromGroupsIn wholes: [Address]) async throws {
        _ = try await wholes.filter(\.isGroup).mapSideBySide { try await remove(fromGroup: $0) }
    }

    /// A list of people does not say which holder it means, so this also removes a next holder who was added since.
    package func remove(fromContactsIn wholes: [Address]) async throws {
        _ = try await wholes.compactMap(\.user).mapSideBySide { try await remove(fromPeopleOf: $0) }
    }

    private func remove(fromGroup address: Address) async throws {
        guard let group = try await groups.group(address), let id = address.group else { return }
        // A new holder who has joined has the group in the own list.
        for name in group.presentMembers.compactMap(\.address.user)
        where try await !accounts.joined(by: name).contains(id) {
            let isDeleted: Bool = try await accounts.account(named: name)?.isPerson == false
            if try await isReleased(name) || isDeleted { try await departure.leave(address, name) }
        }
    }

    private func remove(fromPeopleOf user: UserName) async throws {
        for name in Set(try await accounts.people(of: user).named) where try await isReleased(name) {
            // Who has moved away since has newer lists.
            guard try await groups.registers.foreignRegion(of: Address(user)) == nil else { return }
            try await accounts.change(user, PeopleChange.forget(name))
        }
    }

    private func isReleased(_ name: UserName) async throws -> Bool {
        let isFree: Bool = try await accounts.account(named: name) == nil
        let time: WallTime? = try await isFree ? accounts.releaseTime(ofFree: name) : accounts.releaseTime(of: name)
        return time ?? 0 > backupAt
    }
}

extension People {
    /// Those whose names' next holders must be strangers.
    var named: [UserName] { contacts + (accepted.entries + declined.entries).map(\.name) }
}
