import RoostCore
import RoostServerCore
import RoostTransport
import Synchronization

/// Makes the groups and contacts of a restored cluster fit its accounts, before it opens. A backup reads one slot after
/// the other, so a list can be newer or older than the accounts that it names. It can be repeated.
package final class BackupSeams: Sendable {
    private let groups: GroupAccess
    private let holders: FormerHolders
    private let backupAt: WallTime
    private let lost: LostNameSearch.Scope?
    private let freeNames: Mutex<[UserName: Bool]> = Mutex([:])

    /// The names in `lost` keep their seats, because the operator may give them back.
    package init(
        registers: any RegisterService, random: any PasswordService, backupAt: WallTime, lost: LostNameSearch.Scope?
    ) {
        groups = GroupAccess(accounts: AccountAccess(registers: registers), passwords: random)
        holders = FormerHolders(registers: registers, random: random)
        (self.backupAt, self.lost) = (backupAt, lost)
    }

    package func close(in wholes: [Address]) async throws {
        _ = try await wholes.mapSideBySide { (whole: Address) async throws in
            do {
                let gone: [UserName] = try await self.strangers(in: whole)
                guard !gone.isEmpty else { return }
                let formers: [NameHolders.Former] = gone.map { NameHolders.Former(name: $0.text) }
                try await self.holders.remove(formers, from: [whole], isClosed: true)
            } catch let denial as Denial where denial == .internalError {
                // One damaged value must not keep the cluster closed.
            }
        }
    }

    /// The names by which a list means somebody who does not have them.
    private func strangers(in whole: Address) async throws -> [UserName] {
        var gone: [UserName] = []
        if let user = whole.user {
            for name in try await groups.accounts.people(of: user).named where lost?.contains(name) != true {
                if try await isFree(name) { gone.append(name) }
            }
        } else if whole.isGroup, let group = try await groups.group(whole) {
            for name in group.presentMembers.compactMap(\.address.user) where lost?.contains(name) != true {
                if try await !seat(name, in: whole) { gone.append(name) }
            }
        }
        return gone
    }

    /// Returns whether the member stays. Its own list then has the group: a deletion leaves only the listed ones.
    private func seat(_ name: UserName, in group: Address) async throws -> Bool {
        if let id = group.group, try await groups.accounts.joined(by: name).contains(id) { return true }
        if try await isFree(name) { return false }
        if try await holders.hasGone(name, since: backupAt) { return false }
        do throws(Denial) {
            try await groups.giveBack(group, to: name)
            return true
        } catch {
            guard error.code == .tooManyGroups else { throw error }
            return false
        }
    }

    private func isFree(_ name: UserName) async throws -> Bool {
        if let known = freeNames.withLock({ $0[name] }) { return known }
        let found: Bool = try await groups.accounts.account(named: name) == nil
        freeNames.withLock { $0[name] = found }
        return found
    }
}
