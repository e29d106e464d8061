import COpenSSL
import RoostCore
import RoostSettings

/// The cost of one password hash (RFC 7914): memory 128 · N · r bytes, time in proportion to N · r · p.
package struct ScryptParameters: Equatable, Sendable {
    /// N is two to this power.
    let costLog2: UInt8
    let blockSize: UInt32
    let parallelism: UInt32

    /// The parameters for new passwords: one of the equivalent choices of the OWASP password storage cheat sheet, 32
    /// MiB each.
    static let standard = ScryptParameters(
        costLog2: UInt8(NodeSettings.defaults.passwordCost), blockSize: 8, parallelism: 3)

    static let saltBytes = 16
    static let hashBytes = 32

    /// OpenSSL refuses to use more memory than this, so that a record with absurd parameters cannot exhaust the node.
    private static let memoryBytesMax: UInt64 = 65 * 1024 * 1024

    /// The derived key; `nil` if memory is short or the parameters are invalid. Takes about 0.2 s.
    func hash(_ password: [UInt8], salt: [UInt8]) -> [UInt8]? {
        guard costLog2 < 64 else { return nil }
        var hash = [UInt8](repeating: 0, count: ScryptParameters.hashBytes)
        let result = password.withUnsafeBytes { bytes in
            EVP_PBE_scrypt(
                bytes.baseAddress?.assumingMemoryBound(to: CChar.self), password.count, salt, salt.count, 1 << costLog2,
                UInt64(blockSize), UInt64(parallelism), ScryptParameters.memoryBytesMax, &hash, hash.count)
        }
        return result == 1 ? hash : nil
    }
}
