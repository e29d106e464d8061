import Foundation
import RoostCore

/// A password in its hashed form: UTF-8 after NFKC normalisation.
///
/// Some keyboards type `ä` as one character, others as two, and some type full-width letters. To the user it is the
/// same password.
public struct Password: Equatable, Sendable, CustomStringConvertible {
    /// The bytes to hash.
    public let bytes: [UInt8]

    /// Reads a password for a login; `nil` when it is longer than any password can be.
    public init?(_ text: String) {
        // Normalisation takes quadratic time on combining marks, so check the length first.
        guard text.utf8.count <= Limits.passwordBytesMax else { return nil }
        let isPlain = text.utf8.allSatisfy { $0 < 0x80 }
        bytes = Array(isPlain ? text.utf8 : text.precomposedStringWithCompatibilityMapping.utf8)
    }

    /// Reads a new password and checks its length.
    package init(new text: String) throws(Denial) {
        guard text.utf8.count >= Limits.passwordBytesMin else { throw .passwordTooShort }
        guard let password = Password(text) else { throw .passwordTooLong }
        self = password
    }

    /// Hides the password, in case one gets into a log.
    public var description: String { "a password" }
}
