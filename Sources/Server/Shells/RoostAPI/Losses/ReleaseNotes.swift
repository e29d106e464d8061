import RoostCore
import RoostRegisters
import RoostServerCore
import RoostTransport

/// Finds the releases that a restored region has missed, for names whose home cannot tell because it was lost too.
/// A note's address has only a hash of the name, so the region looks for it among the names that it lists.
package struct ReleaseNotes: Sendable {
    /// The last release of a name.
    package struct Note: Codable, Sendable {
        let address: String
        let time: WallTime
    }

    private let here: AccountAccess

    package init(registers: any RegisterService) { here = AccountAccess(registers: registers.local) }

    package func notes(in wholes: [Address]) async throws -> [Note] {
        try await wholes.filter(\.isGroup).map { $0.part(.releaseNote) }.mapSideBySide { address in
            try await here.registers.releaseTime(at: address).map { Note(address: address.text, time: $0) }
        }.compactMap { $0 }
    }

    /// The names of another region's notes that were released after `backupAt`, and that this one lists. Each counts
    /// as free. Returns `nil` if no note is that late. `withInviters` adds those who have an invitation here.
    package func holders(of notes: [Note], after backupAt: WallTime, listedIn wholes: [Address], withInviters: Bool)
        async throws -> [NameHolders.Holder]?
    {
        let times: [String: WallTime] = Dictionary(
            notes.filter { $0.time > backupAt }.map { ($0.address, $0.time) }, uniquingKeysWith: max)
        guard !times.isEmpty else { return nil }
        var names: Set<UserName> = Set(try await wholes.mapSideBySide { try await self.names(listedBy: $0) }.joined())
        if withInviters { names.formUnion(try await InvitationStore(registers: here.registers).inviters()) }
        return names.compactMap { name in
            times[ReleaseMark.note(of: name).text].map {
                NameHolders.Holder(name: name.text, isFree: true, releasedAt: $0, isNoted: true)
            }
        }
    }

    private func names(listedBy whole: Address) async throws -> [UserName] {
        if let user = whole.user {
            return try await here.registers.isFenced(user) ? [] : Array(here.people(of: user).named)
        }
        guard whole.isGroup, try await here.registers.homeMark(of: whole)?.stage != .gone else { return [] }
        let stored: [UInt8] = try await here.registers.perform(.read(whole)).value()
        return Group(stored: stored)?.members.compactMap(\.address.user) ?? []
    }
}
