import RoostCore

extension PasswordRecord {
    private static let unsetHash = [UInt8](repeating: 0, count: 32)

    /// The record of an account without a password. Its parameters are valid, so older releases just find no match.
    package static func unset(salt: [UInt8]) -> PasswordRecord {
        PasswordRecord(costLog2: 4, blockSize: 8, parallelism: 1, salt: salt, hash: unsetHash)
    }

    package var isUnset: Bool { hash == PasswordRecord.unsetHash }
}
