import RoostCore
import RoostTransport

/// Why a password was not checked.
public enum PasswordServiceError: Error, Equatable, Sendable {
    /// `limit` requests are waiting, and no other client has more of them than this one.
    case overloaded(limit: Int)
    /// The node lacks the memory for a hash.
    case failed
}

/// Hashes passwords slowly, off the event loops, and generates random bytes for secrets.
///
/// Each client has its own queue; the queues take turns.
public protocol PasswordService: Sendable {
    /// Hashes a new password with a salt of its own.
    func record(of password: Password, for client: LimitKey) async throws(PasswordServiceError) -> PasswordRecord

    /// Whether the password matches `record`. Without a record the answer is no, after the same work, so that the
    /// response time does not reveal which users exist.
    func matches(
        _ password: Password, _ record: PasswordRecord?, for client: LimitKey
    ) async throws(PasswordServiceError) -> Bool

    /// Cryptographically secure random bytes.
    func randomBytes(_ count: Int) -> [UInt8]
}

extension PasswordService {
    /// A cryptographically secure random number.
    package func randomNumber() -> UInt64 { randomBytes(8).reduce(0) { $0 << 8 | UInt64($1) } }
}
