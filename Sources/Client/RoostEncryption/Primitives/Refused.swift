/// The error for input that was not accepted. Nothing has changed.
public struct Refused: Error, Equatable, Sendable, CustomStringConvertible {
    /// The codes of the specification, section 12. It says what a client does about each.
    public enum Code: String, CaseIterable, Sendable {
        /// The message was read before.
        case duplicate
        /// The session was begun before.
        case replay
        /// The bytes do not have the form that they must have.
        case format
        /// A signature or a tag is wrong.
        case signature
        /// A public key of X25519 is no real key.
        case zeroSecret = "zero secret"
        /// An entry does not fit into the device chain.
        case chain
        /// A change does not fit to the member list, or somebody is not in it.
        case members
        /// The sending device is not in its account's chain.
        case device
        /// The message was not encrypted for this device.
        case noSlot = "no slot"
        /// The session or the sender key is unknown.
        case session
        /// The prekey is unknown or deleted, or a device has none.
        case prekey
        /// The bytes were changed, or belong to another place.
        case tampered
    }

    /// Decides what to do.
    public let code: Code
    /// The reason, for developers. It never contains a key or a plaintext.
    public let reason: String

    /// Creates an error.
    public init(_ code: Code, _ reason: String) {
        self.code = code
        self.reason = reason
    }

    /// Code and reason.
    public var description: String { "\(code.rawValue): \(reason)" }
}
