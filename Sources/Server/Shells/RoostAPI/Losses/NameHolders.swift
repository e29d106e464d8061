import RoostCore
import RoostRegisters
import RoostTransport

/// Says who holds the names of one region, and which holder its groups and contacts mean: they store only the name.
/// It asks no other region, so it works before a link.
package struct NameHolders: Sendable {
    /// What its home knows of a name.
    package struct Holder: Codable, Sendable {
        package let name: String
        package var isFree: Bool = false
        var isDeleted: Bool = false
        var releasedAt: WallTime?
        /// Whether that release has left a note in each region of its time.
        var isNoted: Bool = false
        /// In a restored region: until when the account has surely had the name.
        var heldAt: WallTime?
    }

    /// A name by which a region's lists mean somebody who has it no longer.
    package struct Former: Codable, Sendable {
        package let name: String
        /// A deleted account stays a contact until its name is released.
        var staysContact: Bool = false
        /// Whether a restore has brought back the account from before a release.
        package var isReleaseUndone: Bool = false
        package var releasedAt: WallTime?

        package init(name: String) { self.name = name }
    }

    private let here: AccountAccess
    private let backupAt: WallTime?

    /// `backupAt` is `nil` unless the region comes from a backup.
    package init(registers: any RegisterService, backupAt: WallTime?) {
        (here, self.backupAt) = (AccountAccess(registers: registers.local), backupAt)
    }

    /// Leaves out those about which no region can be wrong.
    package func holders(in wholes: [Address]) async throws -> [Holder] {
        try await wholes.compactMap(\.user).mapSideBySide { try await holder(of: $0) }.compactMap { $0 }
            .filter { $0.isDeleted || $0.releasedAt != nil || $0.heldAt != nil }
    }

    /// The names that have an account here, or one that is moving.
    package func taken(among names: [String]) async throws -> [String] {
        try await names.compactMap { UserName($0) }.mapSideBySide { try await isTaken($0) ? [$0.text] : [] }
            .flatMap { $0 }
    }

    /// Compares with another region's holders. This one may have missed their releases from its backup to `end`.
    /// It has missed a later one if only the home has its note, unless it `joinedLater` than its restore.
    package func formers(among holders: [Holder], missedUntil end: WallTime, joinedLater: Bool) async throws -> [Former]
    {
        try await holders.mapSideBySide {
            try await former(before: $0, missedUntil: $0.isNoted && !joinedLater ? .highest : end)
        }.compactMap { $0 }
    }

    /// When each name whose release is undone had been released. ``close(_:)`` forgets that.
    package func undoneReleases(among formers: [Former]) async throws -> [String: WallTime] {
        var times: [String: WallTime] = [:]
        for name in formers.filter(\.isReleaseUndone).compactMap({ UserName($0.name) }) {
            times[name.text] = try await here.registers.releaseTime(at: ReleaseMark.note(of: name))
        }
        return times
    }

    /// Ends their invitations, and notes that the lists mean the present holders from now on.
    package func close(_ formers: [Former]) async throws {
        for former in formers where !former.staysContact {
            guard let name = UserName(former.name) else { continue }
            _ = try await here.registers.forget(name, among: [])
            _ = try await here.registers.update(ReleaseMark.note(of: name)) { _ in
                former.releasedAt.map { ReleaseMark(time: $0).encode() } ?? []
            }
        }
    }

    private func holder(of name: UserName) async throws -> Holder? {
        guard try await !here.registers.isFenced(name) else { return nil }
        let account: Account? = try await here.account(named: name)
        var holder = Holder(
            name: name.text, isFree: account == nil, isDeleted: account?.isPerson == false,
            releasedAt: try await here.releaseTime(of: name))
        if let released = holder.releasedAt {
            holder.isNoted = try await here.registers.releaseTime(at: ReleaseMark.note(of: name)) == released
        }
        if account != nil, let backupAt {
            let created: [UInt8] = try await here.registers.perform(.read(Address(name).part(.created))).value()
            holder.heldAt = max(backupAt, holder.releasedAt ?? 0, AccountDirectory.time(created) ?? 0)
        }
        return holder
    }

    private func isTaken(_ name: UserName) async throws -> Bool {
        if let mark = try await here.registers.homeMark(of: name), mark.stage != .here { return mark.isUnderWay }
        return try await here.account(named: name) != nil
    }

    private func former(before holder: Holder, missedUntil end: WallTime) async throws -> Former? {
        guard let name = UserName(holder.name) else { return nil }
        let noted: WallTime = try await here.registers.releaseTime(at: ReleaseMark.note(of: name)) ?? 0
        let released: WallTime = holder.releasedAt ?? 0
        let hasMissedRelease: Bool = released > max(noted, backupAt ?? .highest) && released < end
        var former = Former(name: holder.name)
        former.isReleaseUndone = noted > holder.heldAt ?? .highest
        (former.staysContact, former.releasedAt) = (!hasMissedRelease && !former.isReleaseUndone, holder.releasedAt)
        return holder.isDeleted || !former.staysContact ? former : nil
    }
}
