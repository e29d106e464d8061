import RoostCore
import RoostMedia
import RoostRegisters

/// Finds the deleted accounts among the holders of files, during one round over a node's files.
///
/// No list says which files an account has uploaded. So the owners of the files ask, once a round for each account.
public struct DeletedHolders: Sendable {
    private static let knownMax = 1 << 20
    /// A release allows clocks that are 5 seconds apart, and the next holder's files must not look older than it.
    private static let clockMargin: TimeSpan = .seconds(10)

    private var ends: [UserName: WallTime] = [:]

    /// Begins a round.
    public init() {}

    /// The record without the holds of deleted accounts. An account that cannot be read keeps its files for this round.
    public mutating func removed(
        from record: StoredFile, asking registers: any RegisterService, at now: WallTime
    ) async -> StoredFile {
        var record = record
        for name in record.holders(at: now) {
            record.endHolds(of: name, before: await end(of: name, asking: registers), at: now)
        }
        return record
    }

    /// Whether the account with this name, or an earlier one, is deleted. False if that cannot be read.
    public mutating func contains(_ name: UserName, asking registers: any RegisterService) async -> Bool {
        await end(of: name, asking: registers) > 0
    }

    /// The holds of this name that began before this time are those of a deleted account.
    private mutating func end(of name: UserName, asking registers: any RegisterService) async -> WallTime {
        if let known = ends[name] { return known }
        if ends.count >= DeletedHolders.knownMax { ends.removeAll() }
        var end: WallTime = 0
        if case .account(let account?) = AccountAnswer(await registers.perform(.read(Address(name)))), !account.isPerson
        {
            end = .highest
        } else if case .value(let value) = await registers.perform(.read(Address(name).part(.released))),
            let mark = ReleaseMark(stored: value)
        {
            end = mark.time - DeletedHolders.clockMargin
        }
        ends[name] = end
        return end
    }
}
