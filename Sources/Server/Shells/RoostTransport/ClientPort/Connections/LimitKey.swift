import RoostCore

/// The key that a request is counted under. It holds checked values only, each of which is hashed in constant time.
public enum LimitKey: Hashable, Sendable {
    /// All clients of an address, see `IPAddress.limitKey`.
    case address(IPAddress)
    /// An account, identified by a valid token.
    case account(UserName)
    /// A device, identified by a valid token.
    case device(UserName, DeviceID)
    /// Login attempts for one name from one address.
    case login(UserName, from: IPAddress)
    /// Login attempts from one address for one name, with the id of one of the account's devices.
    case knownDevice(UserName, DeviceID, from: IPAddress)
    /// Login attempts with a valid device pass, by its number.
    case pass(UserName, UInt64)
    /// The HTTP requests of an account. Its messages do not wait for them.
    case requests(UserName)

    /// Differs in each process, so that an attacker cannot choose keys with equal hashes.
    public var tableKey: UInt64 { UInt64(bitPattern: Int64(hashValue)) }
}
