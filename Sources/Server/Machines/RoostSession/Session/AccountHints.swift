import RoostFrames

/// Tells a client that its account's password, logins or keys may have changed. Clients ask for it by a `ping`, so the
/// others get no frame that they do not expect.
public struct AccountHints: Sendable {
    /// "logins" in ASCII.
    private static let nonce: UInt64 = 0x6C6F_6769_6E73

    private var isWanted: Bool = false

    /// The hint; `nil` if the client has not asked for any.
    public var frame: ServerFrame? { isWanted ? .pong(nonce: AccountHints.nonce) : nil }

    mutating func answer(ping nonce: UInt64) -> ServerFrame {
        if nonce == AccountHints.nonce { isWanted = true }
        return .pong(nonce: nonce)
    }
}
