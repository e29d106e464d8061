import RoostCore
import RoostFiles
import RoostMedia
import RoostRegisters
import RoostTransport

/// Finds the deleted accounts among the holders of files, during one round over a node's files. Their names may be
/// free again, or have new holders.
///
/// No list says which files an account has uploaded. So the owners of the files ask, once a round for each account.
public struct DeletedHolders: Sendable {
    private enum Fate: Equatable {
        /// Also for a name that cannot be read.
        case kept
        case deleted
        case released(at: WallTime)

        func applied(to record: StoredFile, of name: UserName, sparingBackup: Bool, at now: WallTime) -> StoredFile {
            var next: StoredFile = record
            switch self {
            case .deleted: next.endHolds(of: name, sparingBackup: sparingBackup, at: now)
            case .released(let time): next.endHolds(of: name, releasedAt: time, sparingBackup: sparingBackup, at: now)
            case .kept: break
            }
            return next
        }
    }

    private static let knownMax = 1 << 20

    private var fates: [UserName: Fate] = [:]

    /// Begins a round.
    public init() {}

    /// The record without the holds of deleted accounts. An account that cannot be read keeps its files for this round.
    public mutating func removed(
        from record: StoredFile, asking registers: any RegisterService, at now: WallTime
    ) async -> StoredFile {
        var record = record
        for name in record.holders(at: now) {
            // The name may have got a new holder during the round.
            if fates[name]?.applied(to: record, of: name, sparingBackup: false, at: now) != record { fates[name] = nil }
            let found: Fate = await fate(of: name, asking: registers)
            var next: StoredFile = found.applied(to: record, of: name, sparingBackup: false, at: now)
            if next.isInBackup(of: name) != record.isInBackup(of: name),
                await BackupRetirement(registers: registers, user: name).mayNeed(FileID(ofParts: record.digests))
            {
                next = found.applied(to: record, of: name, sparingBackup: true, at: now)
            }
            record = next
        }
        return record
    }

    /// Whether an account with this name was ever deleted. False if that cannot be read.
    public mutating func contains(_ name: UserName, asking registers: any RegisterService) async -> Bool {
        await fate(of: name, asking: registers) != .kept
    }

    private mutating func fate(of name: UserName, asking registers: any RegisterService) async -> Fate {
        if let known = fates[name] { return known }
        if fates.count >= DeletedHolders.knownMax { fates.removeAll() }
        let fate: Fate = await Self.readFate(of: name, from: AccountAccess(registers: registers))
        fates[name] = fate
        return fate
    }

    private static func readFate(of name: UserName, from access: AccountAccess) async -> Fate {
        do throws(Denial) {
            let account: Account? = try await access.account(named: name)
            if account?.isPerson == false { return .deleted }
            let time: WallTime? =
                account == nil ? try await access.releaseTime(ofFree: name) : try await access.handoverTime(of: name)
            return time.map { .released(at: $0) } ?? .kept
        } catch {
            return .kept
        }
    }
}

extension AccountAccess {
    /// Files from before this time belong to a former holder of an account's name; `nil` if none is known.
    ///
    /// The account can be older than the release: that of a namesake, in a region that was linked later.
    func handoverTime(of name: UserName) async throws(Denial) -> WallTime? {
        guard let released = try await releaseTime(of: name) else { return nil }
        let created: [UInt8] = try await registers.perform(.read(Address(name).part(.created))).value()
        return AccountDirectory.time(created).map { min($0, released) }
    }

    /// The time for an account's new hold. A clock that is behind would date it as a former holder's.
    func holdTime(of name: UserName) async throws(Denial) -> WallTime {
        let handover: WallTime? = try await handoverTime(of: name)
        return max(WallClock.now, handover ?? 0)
    }
}
