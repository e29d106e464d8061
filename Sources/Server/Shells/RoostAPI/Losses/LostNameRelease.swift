import RoostCore
import RoostRegisters
import RoostTransport

/// Ends lost accounts as a deletion and a release would, so that the next holder of a name inherits nothing.
///
/// A closed account stands in for each lost one. Its creation decides the race with `roost user add`, and its deletion
/// drops the mailbox. It has a mark, so a second attempt tells it from an account that somebody has deleted.
public struct LostNameRelease: Sendable {
    /// A name, and the groups and people that list it.
    private struct Remains: Sendable {
        let name: UserName
        let holders: [Address]

        var groups: [Address] { holders.filter(\.isGroup) }
    }

    private enum Fate: Sendable {
        case stays, leavesGroups, isReleased
    }

    private static let mark = PasswordRecord.unset(salt: Array("lost".utf8))

    private let groups: GroupAccess
    private let departure: GroupDeparture
    private let members: any MemberReleases
    private let bringHome: @Sendable (UserName) async throws -> Void

    private var access: AccountAccess { groups.accounts }
    private var registers: any RegisterService { groups.registers }

    /// Creates the service. `bringHome` lets the first region create the stand-in of a stranded name.
    public init(
        admission: Admission, members: any MemberReleases,
        bringHome: @escaping @Sendable (UserName) async throws -> Void
    ) {
        (groups, self.members, self.bringHome) = (admission.groups, members, bringHome)
        departure = GroupDeparture(registers: admission.registers, passwords: admission.random)
    }

    /// Releases the names of `scope` that have no account. `mentions` must be those of all regions. It can be repeated.
    /// - Returns: the names that stay taken, because they cannot leave a damaged group.
    @discardableResult
    public func run(_ scope: LostNameSearch.Scope, mentions: [LostNameSearch.Mention]) async throws -> [UserName] {
        let all: [Remains] = remains(of: scope, mentions)
        let isLost: [Bool] = try await areLost(all, in: scope)
        // Before any change, so that the operator can still give each name back after a refusal.
        if let first = zip(all, isLost).first(where: { $0.1 }) { try await members.allowRelease(of: first.0.name) }
        let fates: [(remains: Remains, fate: Fate)] = try await Array(zip(all, isLost)).mapSideBySide {
            ($0.0, try await decide($0.0, isLost: $0.1))
        }

        var leaving: [Address: [(name: UserName, fate: Fate)]] = [:]
        for (remains, fate) in fates where fate != .stays {
            for group in remains.groups { leaving[group, default: []].append((remains.name, fate)) }
        }
        let stuck = Set(try await Array(leaving).mapSideBySide { try await remove($0.value, from: $0.key) }.joined())
        _ = try await fates.filter { $0.fate == .isReleased }.map(\.remains).mapSideBySide { remains in
            try await deleteStandIn(of: remains.name)
            if !stuck.contains(remains.name) { try await release(remains) }
        }
        return stuck.sorted { $0.text < $1.text }
    }

    /// Whether ``run(_:mentions:)`` would release a name, or take one out of a group.
    public func hasLostNames(_ scope: LostNameSearch.Scope, mentions: [LostNameSearch.Mention]) async throws -> Bool {
        let all: [Remains] = remains(of: scope, mentions)
        guard all.allSatisfy(\.groups.isEmpty) else { return true }
        return try await areLost(all, in: scope).contains(true)
    }

    /// Whether only this release can free a name: it is stranded, or an earlier attempt has left its stand-in.
    package func isNeeded(for name: UserName) async throws -> Bool {
        if let account = try await access.account(named: name) { return account.password == Self.mark }
        return try await registers.isStranded(name)
    }

    /// The names without an account that are `known`, or that a group or a person lists.
    package func listedNames(in mentions: [LostNameSearch.Mention], known: [String]) async throws -> [UserName] {
        let names: [UserName] = Set(mentions.filter { $0.holder != nil }.map(\.name) + known).compactMap {
            UserName($0)
        }
        return try await names.mapSideBySide { try await access.account(named: $0) == nil ? [$0] : [] }.flatMap { $0 }
    }

    private func remains(of scope: LostNameSearch.Scope, _ mentions: [LostNameSearch.Mention]) -> [Remains] {
        var holders: [String: [Address]] = Dictionary(uniqueKeysWithValues: scope.names.map { ($0, []) })
        for mention in mentions {
            holders[mention.name, default: []] += [mention.holder.flatMap { Address($0) }].compactMap { $0 }
        }
        return holders.compactMap { text, list in UserName(text).map { Remains(name: $0, holders: list) } }
    }

    private func areLost(_ all: [Remains], in scope: LostNameSearch.Scope) async throws -> [Bool] {
        let listed = Set<String>(scope.names)
        return try await all.map(\.name).mapSideBySide { name in
            if let account = try await access.account(named: name) { return account.password == Self.mark }
            if listed.contains(name.text) { return true }
            // Whoever has moved to a region that was given up may come back with its backup.
            return try await !registers.isStranded(name)
        }
    }

    private func decide(_ remains: Remains, isLost: Bool) async throws -> Fate {
        if isLost {
            if try await registers.isStranded(remains.name) { try await bringHome(remains.name) }
            do throws(Denial) {
                try await access.change(remains.name, .create(Self.standIn(for: remains.name)))
            } catch {
                guard error == .nameTaken else { throw error }
            }
        }
        guard let account = try await access.account(named: remains.name) else { return .stays }
        guard account.isPerson else { return account.password == Self.mark ? .isReleased : .leavesGroups }
        // The operator has given the name back since the search.
        for group in remains.groups { try await groups.giveBack(group, to: remains.name) }
        return .stays
    }

    /// Returns the names that can never leave. They stay taken, so that the loss can be accepted.
    private func remove(_ names: [(name: UserName, fate: Fate)], from group: Address) async throws -> [UserName] {
        let hasStopped: Bool = try await departure.hasStopped(group)
        var stuck: [UserName] = []
        // One after the other: an admin may hand the group over to a member who is lost too.
        for (name, fate) in names {
            do throws(Denial) {
                try await departure.leave(group, name)
            } catch {
                guard hasStopped else { throw error }
                stuck.append(name)
            }
            if fate == .isReleased, !hasStopped { try await awaitDeliveries(of: group, to: name) }
        }
        return stuck
    }

    private func awaitDeliveries(of group: Address, to name: UserName) async throws {
        if try await departure.endDeliveries(of: group, to: [Address(name)], within: .seconds(10)) { return }
        throw Denial(
            .unavailable, .unavailable,
            "the group \(group) still has messages for \(name). If that lasts, roost user delete \(name) keeps the "
                + "name closed")
    }

    static func standIn(for name: UserName) -> Account {
        var account = Account(name: name, password: mark)
        account.close()
        return account
    }

    private func deleteStandIn(of name: UserName) async throws {
        var standIn: Account = Self.standIn(for: name)
        let closed: [UInt8] = standIn.encode()
        _ = standIn.delete()
        standIn.password = Self.mark
        let deletion: RegisterRequest = .change(Address(name), .replace(closed, with: standIn.encode()))
        _ = try await registers.carryOut(deletion).value { _ in .changedMeanwhile }
    }

    private func release(_ remains: Remains) async throws {
        let name: UserName = remains.name
        // The people may be in any region, but each region has its own invitations.
        for region in registers.abroad { _ = try await region.forget(name, among: []) }
        _ = try await NameRelease(name: name, access: access).run(among: remains.holders.compactMap(\.user))
    }
}
