import RoostCore

/// A session with another device.
public struct DeviceSession: Equatable, Sendable {
    /// Its name.
    public let id: SessionID
    /// Goes with every message until something was read on the session.
    public internal(set) var opening: [UInt8]?
    /// Its keys.
    public internal(set) var ratchet: Ratchet
    /// Numbers the reads on the sessions with one device; 0 if nothing was read on this one.
    public internal(set) var lastRead: UInt64 = 0
    /// When it was begun.
    public internal(set) var begunAt: WallTime
    /// When another session took its place.
    public internal(set) var replacedAt: WallTime?

    init(_ handshake: Handshake, begunAt: WallTime) {
        id = handshake.session
        opening = handshake.opening
        ratchet = handshake.ratchet
        self.begunAt = begunAt
    }

    init(
        id: SessionID, opening: [UInt8]?, ratchet: Ratchet, lastRead: UInt64, begunAt: WallTime, replacedAt: WallTime?
    ) {
        self.id = id
        self.opening = opening
        self.ratchet = ratchet
        self.lastRead = lastRead
        self.begunAt = begunAt
        self.replacedAt = replacedAt
    }
}

/// The sessions with one device, the latest used first.
public struct DeviceSessions: Equatable, Sendable {
    /// The maximum number of kept sessions.
    public static let countMax = 40
    /// How long messages are sent on a session.
    public static let sendingTime = TimeSpan.days(14)
    /// When a new session must be begun.
    public static let renewalTime = TimeSpan.days(7)
    /// How long a session is kept after another one took its place.
    public static let keepingTime = TimeSpan.days(30)

    /// The sessions.
    public private(set) var all: [DeviceSession] = []

    /// Creates an empty list.
    public init() {}

    init(all: [DeviceSession]) {
        self.all = all
    }

    /// The session with this id.
    public func session(_ id: SessionID) -> DeviceSession? {
        all.first { $0.id == id }
    }

    /// The session to send on: the one on which something was read last, or the one that was begun last. `nil` if a new
    /// one must begin.
    ///
    /// Older sessions are only for reading. Otherwise the server could push two devices back to one whose keys were
    /// stolen, with a late message.
    public func toSend(now: WallTime) -> DeviceSession? {
        let usable = all.filter {
            now.since($0.begunAt) < DeviceSessions.sendingTime && $0.ratchet.hasRoom
        }
        // The first of equal ones: `max` would return the last.
        return usable.first { $0.lastRead == usable.map(\.lastRead).max() }
    }

    /// Whether to begin a new session with an empty message, which brings in new secrets of ML-KEM.
    public func isRenewalDue(now: WallTime) -> Bool {
        all.contains { $0.lastRead > 0 }
            && all.allSatisfy { now.since($0.begunAt) >= DeviceSessions.renewalTime }
    }

    /// Puts a session that was begun, or on which something was read, to the front.
    mutating func use(_ session: DeviceSession, now: WallTime) {
        var session = session
        session.replacedAt = nil
        var others = all.filter { $0.id != session.id }
        for index in others.indices where others[index].replacedAt == nil { others[index].replacedAt = now }
        others.removeAll { now.since($0.replacedAt ?? now) >= DeviceSessions.keepingTime }
        all = Array(([session] + others).prefix(DeviceSessions.countMax))
    }

    /// Saves the new state of a session without changing the order.
    mutating func change(_ session: DeviceSession) {
        guard let index = all.firstIndex(where: { $0.id == session.id }) else { return }
        all[index] = session
    }

    /// Makes all sessions too old for sending.
    mutating func retire() {
        for index in all.indices { all[index].begunAt = 0 }
    }

    /// The number of the next read.
    var nextRead: UInt64 { 1 + (all.map(\.lastRead).max() ?? 0) }
}
