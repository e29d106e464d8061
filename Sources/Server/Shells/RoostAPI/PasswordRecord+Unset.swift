import RoostCore

extension PasswordRecord {
    private static let unsetHash = [UInt8](repeating: 0, count: 32)

    /// The record of an account without a password. Its parameters are valid, so older releases just find no match.
    package static func unset(salt: [UInt8]) -> PasswordRecord {
        PasswordRecord(costLog2: 4, blockSize: 8, parallelism: 1, salt: salt, hash: unsetHash)
    }

    /// The same for an account that an operator has taken back. Only its cost tells it from the others.
    static func takenBack(salt: [UInt8]) -> PasswordRecord {
        PasswordRecord(costLog2: 5, blockSize: 8, parallelism: 1, salt: salt, hash: unsetHash)
    }

    /// Whether only a reset link opens the account.
    package var isTakenBack: Bool { self == .takenBack(salt: salt) }

    package var isUnset: Bool { hash == PasswordRecord.unsetHash }
}
