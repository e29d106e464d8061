import RoostCore
import RoostMedia
import RoostRegisters

/// Finds the deleted accounts among the holders of files, during one round over a node's files.
///
/// No list says which files an account has uploaded. So the owners of the files ask, once a round for each account.
public struct DeletedHolders: Sendable {
    private static let knownMax = 1 << 20

    private var isDeleted: [UserName: Bool] = [:]

    /// Begins a round.
    public init() {}

    /// The record without the holds of deleted accounts. An account that cannot be read keeps its files for this round.
    public mutating func removed(
        from record: StoredFile, asking registers: any RegisterService, at now: WallTime
    ) async -> StoredFile {
        var record = record
        for name in record.holders(at: now) where await contains(name, asking: registers) {
            record.endHolds(of: name, at: now)
        }
        return record
    }

    /// Whether an account is deleted. False if it cannot be read.
    public mutating func contains(_ name: UserName, asking registers: any RegisterService) async -> Bool {
        if let known = isDeleted[name] { return known }
        if isDeleted.count >= DeletedHolders.knownMax { isDeleted.removeAll() }
        let answer = AccountAnswer(await registers.perform(.read(Address(name))))
        isDeleted[name] = if case .account(let account?) = answer { !account.isPerson } else { false }
        return isDeleted[name] == true
    }
}
