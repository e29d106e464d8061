import RoostCore
import RoostRegisters
import RoostServerCore
import RoostTransport

/// Takes names out of one region's groups and contacts, so that another holder does not inherit them.
package struct FormerHolders: Sendable {
    private let groups: GroupAccess
    private let departure: GroupDeparture

    private var accounts: AccountAccess { groups.accounts }

    package init(registers: any RegisterService, random: any PasswordService) {
        groups = GroupAccess(accounts: AccountAccess(registers: registers), passwords: random)
        departure = GroupDeparture(registers: registers, passwords: random)
    }

    /// Asks no other region. `isClosed` says that this one is restored, and has not served yet.
    package func remove(_ formers: [NameHolders.Former], from wholes: [Address], isClosed: Bool) async throws {
        let members = Set<Address>(formers.compactMap { Address($0.name) })
        let strangers = Set<UserName>(formers.filter { !$0.staysContact }.compactMap { UserName($0.name) })
        _ = try await wholes.filter(\.isGroup).mapSideBySide { try await remove(members, from: $0, isClosed: isClosed) }
        _ = try await wholes.compactMap(\.user).mapSideBySide { try await remove(strangers, fromPeopleOf: $0) }
    }

    /// After the removal: drops what the groups have not delivered to these names, with the events of that removal.
    /// It needs backlogs, because a group without one keeps all that until the name's region answers.
    package func endDeliveries(to formers: [NameHolders.Former], in wholes: [Address]) async throws {
        let names: Set<Address> = Set(formers.filter { !$0.staysContact }.compactMap { Address($0.name) })
        guard !names.isEmpty else { return }
        let here: GroupDeparture = GroupDeparture(registers: groups.registers.local, passwords: groups.passwords)
        _ = try await wholes.filter(\.isGroup).mapSideBySide { group in
            guard try await groups.registers.local.homeMark(of: group)?.stage != .gone,
                try await !here.hasStopped(group),
                try await !here.endDeliveries(of: group, to: names, within: .seconds(60))
            else { return }
            throw Denial(
                .unavailable, .unavailable,
                "the group \(group) still has messages for a name that changes hands: run this command again. "
                    + "If that lasts, unlink the lost region first")
        }
    }

    /// After a link: frees the seats of those who went during it, or whom a link with release 0.7 has left in.
    /// Only seats from the backup count, which begin at `version`.
    package func freeSeats(in wholes: [Address], since version: GroupVersion, backupAt: WallTime) async throws {
        _ = try await wholes.filter(\.isGroup).mapSideBySide { address in
            guard let group = try await groups.group(address), let id = address.group else { return }
            for name in group.presentMembers.filter({ $0.since == version }).compactMap(\.address.user)
            where try await !accounts.joined(by: name).contains(id) {
                if try await hasGone(name, since: backupAt) { try await departure.leave(address, name) }
            }
        }
    }

    private func remove(_ members: Set<Address>, from address: Address, isClosed: Bool) async throws {
        let here: any RegisterService = groups.registers.local
        guard try await here.homeMark(of: address)?.stage != .gone else { return }
        let stored: [UInt8] = try await here.perform(.read(address)).value()
        guard var group = Group(stored: stored) else { return }
        try await here.dropBacklog(of: address, for: members)
        let leaving: [UserName] = group.presentMembers.map(\.address).filter(members.contains).compactMap(\.user)
        if isClosed, !leaving.isEmpty {
            // A departure would deliver the group's events and waiting messages to the name.
            group.resume(without: members)
            _ = try await here.carryOut(.change(address, .replace(stored, with: group.encode())))
                .value { _ in .changedMeanwhile }
            if group.isDissolved { await groups.removeSettings(of: address) }
        } else {
            for name in leaving { try await departure.leave(address, name) }
        }
    }

    private func remove(_ strangers: Set<UserName>, fromPeopleOf user: UserName) async throws {
        let here = AccountAccess(registers: groups.registers.local)
        guard !strangers.isEmpty, try await !here.registers.isFenced(user) else { return }
        for name in strangers.intersection(try await here.people(of: user).named) {
            try await here.change(user, PeopleChange.forget(name))
        }
    }

    func hasGone(_ name: UserName, since backupAt: WallTime) async throws -> Bool {
        let account: Account? = try await accounts.account(named: name)
        if account?.isPerson == false { return true }
        let time: WallTime? =
            try await account == nil ? accounts.releaseTime(ofFree: name) : accounts.releaseTime(of: name)
        let noted: WallTime? = try await groups.registers.releaseTime(at: ReleaseMark.note(of: name))
        return time ?? 0 > max(backupAt, noted ?? 0)
    }
}
