import RoostCore
import RoostRegisters
import RoostServerCore
import RoostTransport
import Synchronization

/// Makes all that names an account in a restored cluster fit the accounts, before it opens. A backup reads one slot
/// after the other, so a list or a claim can be newer or older than its account. It can be repeated.
package final class BackupSeams: Sendable {
    /// No client waits behind these reads, and many of them share a packet.
    private static let width: Int = 256

    private let groups: GroupAccess
    private let holders: FormerHolders
    private let backupAt: WallTime
    private let hasChanges: Bool
    private let lost: LostNameSearch.Scope?
    /// Whether lists from the backup can mean somebody who does not have the name.
    private let strangers: Mutex<[UserName: Bool]> = Mutex([:])

    private var accounts: AccountAccess { groups.accounts }

    /// The names in `lost` keep everything, because the operator may give them back. `hasChanges` says that the restore
    /// has added saved changes.
    package init(
        registers: any RegisterService, random: any PasswordService, backupAt: WallTime, hasChanges: Bool,
        lost: LostNameSearch.Scope?
    ) {
        groups = GroupAccess(accounts: AccountAccess(registers: registers), passwords: random)
        holders = FormerHolders(registers: registers, random: random)
        (self.backupAt, self.hasChanges, self.lost) = (backupAt, hasChanges, lost)
    }

    /// Returns the names that have left a group.
    package func close(in wholes: [Address]) async throws -> [UserName] {
        let ties: LostTies = LostTies(registers: groups.registers)
        _ = try await wholes.compactMap(\.user).mapSideBySide(width: Self.width) { (name: UserName) async throws in
            try await ties.mend(name)
            try await self.unlessDamaged { try await self.mendContacts(of: name) }
            try await self.unlessDamaged { try await self.mendClaims(of: name) }
        }
        // Fewer at once, because many groups may change one member's list.
        return try await wholes.filter(\.isGroup).mapSideBySide { (group: Address) async throws -> [UserName] in
            try await self.unlessDamaged { try await self.mendSeats(in: group) } ?? []
        }.flatMap { $0 }
    }

    package func endInvitationsOfStrangers() async throws {
        let inviters: [UserName]? = try await unlessDamaged {
            try await InvitationStore(registers: groups.registers).inviters()
        }
        for name in try await select(Array(Set(inviters ?? [])), where: isStranger) {
            _ = try await groups.registers.forget(name, among: [])
        }
    }

    private func mendContacts(of user: UserName) async throws {
        let gone: [UserName] = try await select(try await accounts.people(of: user).named, where: isStranger)
        try await remove(gone, from: Address(user))
    }

    private func mendSeats(in group: Address) async throws -> [UserName] {
        let members: [UserName] = try await groups.group(group)?.presentMembers.compactMap(\.address.user) ?? []
        let gone: [UserName] = try await select(members) { try await !seat($0, in: group) }
        try await remove(gone, from: group)
        return gone
    }

    /// Returns whether the member stays. Its own list then has the group: a deletion leaves only the listed ones.
    private func seat(_ name: UserName, in group: Address) async throws -> Bool {
        if let id = group.group, try await accounts.joined(by: name).contains(id) { return true }
        if try await isStranger(name) { return false }
        if try await holders.hasGone(name, since: backupAt) { return false }
        return try await unlessDamaged { try await groups.giveBack(group, to: name) } != nil
    }

    /// Without its claim, an address or a number finds nobody, and a second account can take it.
    private func mendClaims(of name: UserName) async throws {
        guard let account = try await accounts.account(named: name), account.isPerson else { return }
        for claim in account.taken {
            let stored: [UInt8] = try await groups.registers.perform(.read(claim.handle.address)).value()
            let own: [UInt8] = HandleHolder(user: name, id: claim.id).encode()
            guard stored != own else { continue }
            if let other = try await accounts.account(with: claim.handle), other.name != name {
                try await accounts.drop(claim, of: name)
            } else {
                let change: RegisterRequest = .change(claim.handle.address, .replace(stored, with: own))
                _ = try await groups.registers.carryOut(change).value { _ in .overloaded }
            }
        }
    }

    private func isStranger(_ name: UserName) async throws -> Bool {
        if let known = strangers.withLock({ $0[name] }) { return known }
        var found: Bool = try await accounts.account(named: name) == nil
        // With saved changes, the lists have seen each release, and may mean the later holder.
        if !found, !hasChanges { found = try await accounts.releaseTime(of: name) ?? 0 > backupAt }
        strangers.withLock { $0[name] = found }
        return found
    }

    private func select(_ names: [UserName], where isGone: (UserName) async throws -> Bool) async throws -> [UserName] {
        var gone: [UserName] = []
        for name in names where lost?.contains(name) != true {
            if try await unlessDamaged({ try await isGone(name) }) == true { gone.append(name) }
        }
        return gone
    }

    private func remove(_ names: [UserName], from whole: Address) async throws {
        guard !names.isEmpty else { return }
        try await holders.remove(names.map { NameHolders.Former(name: $0.text) }, from: [whole], isClosed: true)
    }

    /// A refusal that would come again must not keep the cluster closed.
    @discardableResult
    private func unlessDamaged<Value>(_ work: () async throws -> Value) async throws -> Value? {
        do {
            return try await work()
        } catch let denial as Denial where [.internalError, .tooManyGroups, .unknownUser].contains(denial.code) {
            return nil
        }
    }
}
