import RoostEncryption

/// An HTTP request about keys. Requests may run at the same time.
public struct KeyRequest: Equatable, Sendable {
    /// What to ask.
    public let kind: EncryptedSession.Request
    /// Each connection asks its own questions: an answer from an earlier one may be out of date.
    let connection: UInt64
}
