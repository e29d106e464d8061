import RoostCore

/// An account as this device knows it: its device chain, and the sessions with each of its devices. This device's own
/// account is a contact too.
///
/// Clients save one record for each contact. A message changes one or two of them.
public struct Contact: Equatable, Sendable {
    /// The account's devices.
    public var chain: DeviceChain
    /// By device.
    var sessions: [DeviceID: DeviceSessions] = [:]

    /// Creates a contact of whom nothing is known.
    public init(_ user: UserName) {
        chain = DeviceChain(user: user)
    }

    /// Creates a contact from what is known of it.
    public init(chain: DeviceChain, sessions: [DeviceID: DeviceSessions] = [:]) {
        self.chain = chain
        self.sessions = sessions
    }

    /// The sessions with a device.
    public func sessions(with device: DeviceID) -> DeviceSessions {
        sessions[device] ?? DeviceSessions()
    }

    mutating func change(_ device: DeviceID, _ body: (inout DeviceSessions) -> Void) {
        body(&sessions[device, default: DeviceSessions()])
    }

    /// Whether keys or sessions of removed devices are left.
    var hasRemoved: Bool {
        chain.removed.contains { $0.keys != nil } || sessions.keys.contains { chain.keys(of: $0) == nil }
    }

    /// Forgets the keys and sessions of removed devices. Call it at the first `drained` after a removal, or a day after
    /// it.
    public mutating func forgetRemoved() {
        chain.forgetRemoved()
        sessions = sessions.filter { chain.keys(of: $0.key) != nil }
    }
}
