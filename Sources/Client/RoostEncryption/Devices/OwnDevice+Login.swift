import RoostCore

extension OwnDevice {
    /// Signs a new password of the account.
    public func sign(password: String, challenge: [UInt8]) throws(Refused) -> [UInt8] {
        guard challenge.count == 32 else { throw Refused(.format, "a challenge has 32 bytes") }
        return try sign(challenge + Array(password.utf8), label: "Roost 1 password")
    }

    /// Answers the challenge with which the nodes check that a new token goes to this device.
    public func signLogin(challenge: [UInt8]) throws(Refused) -> [UInt8] {
        try sign([UInt8](joining: .text(user), .u64(device), challenge), label: "Roost 1 login")
    }
}
