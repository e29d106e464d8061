import RoostCore
import RoostServerCore
import RoostTransport
import Synchronization

/// Finds what still names lost accounts in one region. No index says that, so it reads all groups and lists of people.
///
/// On its way, it gives each member who has an account the group back, because that person's own list may be lost.
/// It runs for every contact of every account, so it is here and not in `RoostAdmin`, which is not optimized.
public final class LostNameSearch: Sendable {
    /// The names whose records may be lost.
    public struct Scope: Codable, Sendable {
        private let listed: Set<String>
        /// `nil` for all.
        private let slots: Set<UInt16>?
        /// Of the region that has the loss.
        private let slotCount: Int
        /// The scopes of losses that stay open. Their names must wait for their acceptance.
        public var exceptions: [Scope] = []

        /// Creates a scope of these names, and of all names in `slots`. Without `slots`, it has every name.
        public init(names: Set<String>, slots: Set<UInt16>?, of slotCount: SlotCount) {
            (listed, self.slots, self.slotCount) = (names, slots, slotCount.value)
        }

        /// Those that are known without a search.
        var names: [String] { listed.filter { UserName($0).map(contains) == true } }

        /// A group that has gone back to an earlier list may have a deleted member again, whatever slot that name has.
        package func contains(_ name: UserName, listedBy holder: Address?) -> Bool {
            if contains(name) { return true }
            guard let holder, holder.isGroup, !exceptions.contains(where: { $0.contains(name) }) else { return false }
            return SlotCount(slotCount).map { slots?.contains($0.slot(of: holder).index) == true } == true
        }

        package func contains(_ name: UserName) -> Bool {
            // The acceptance erases this list, and no later search may find the name.
            if listed.contains(name.text) { return !exceptions.contains { $0.listed.contains(name.text) } }
            guard !exceptions.contains(where: { $0.contains(name) }) else { return false }
            guard let slots, let count = SlotCount(slotCount) else { return true }
            return slots.contains(count.slot(of: Address(name)).index)
        }
    }

    /// A name without an account in use.
    public struct Mention: Codable, Sendable {
        let name: String
        /// The group or the person that lists it; `nil` for the name's own remains.
        let holder: String?

        package var isOfPerson: Bool { holder.flatMap { UserName($0) } != nil }
    }

    /// What consecutive slots have.
    public struct Page: Codable, Sendable {
        /// What was found.
        public let mentions: [Mention]
        /// The cursor of the next page; `nil` after the last one.
        public let next: Int?
    }

    private let scope: Scope
    private let groups: GroupAccess
    private let walk: AccountWalk
    private let isPerson = Mutex<[UserName: Bool]>([:])

    package init(for scope: Scope, admission: Admission, walk: AccountWalk) {
        (self.scope, groups, self.walk) = (scope, admission.groups, walk)
    }

    /// One page; the first has the cursor 0. Throws if a slot has no majority.
    public func page(at cursor: Int) async throws -> Page {
        let (wholes, next): ([Address], Int?) = try await walk.page(at: cursor)
        var found: [[Mention]] = try await wholes.mapSideBySide { try await self.mentions(in: $0) }
        if cursor == 0 {
            let inviters: [UserName] = try await InvitationStore(registers: groups.registers).inviters()
            found.append(try await mentions(of: inviters, by: nil))
        }
        return Page(mentions: found.flatMap { $0 }, next: next)
    }

    private func mentions(in whole: Address) async throws -> [Mention] {
        if let user = whole.user {
            let known: [UserName] = try await groups.accounts.people(of: user).named
            return try await mentions(of: [user], by: nil) + mentions(of: known, by: whole)
        }
        guard whole.isGroup, let group = try await groups.group(whole) else { return [] }
        for name in group.presentMembers.compactMap(\.address.user) where scope.contains(name) {
            if try await hasAccount(name) { try await groups.giveBack(whole, to: name) }
        }
        // Those who have just left count too: messages may still be on their way to them.
        return try await mentions(of: group.members.compactMap(\.address.user), by: whole)
    }

    private func mentions(of names: [UserName], by holder: Address?) async throws -> [Mention] {
        var found: [Mention] = []
        for name in Set(names) where scope.contains(name, listedBy: holder) {
            if try await !hasAccount(name) { found.append(Mention(name: name.text, holder: holder?.text)) }
        }
        return found
    }

    private func hasAccount(_ name: UserName) async throws -> Bool {
        if let known = isPerson.withLock({ $0[name] }) { return known }
        let found: Bool = try await groups.accounts.account(named: name)?.isPerson ?? false
        isPerson.withLock { $0[name] = found }
        return found
    }
}

extension GroupAccess {
    /// Puts a group into a member's own list, unless it is there.
    func giveBack(_ group: Address, to member: UserName) async throws(Denial) {
        guard let id = group.group, try await !accounts.joined(by: member).contains(id) else { return }
        do throws(Denial) {
            try await note(group, for: member)
        } catch {
            guard error == .tooManyGroups else { throw error }
            throw Denial(.conflict, .tooManyGroups, "\(member) is in too many groups, and must leave one")
        }
    }
}
