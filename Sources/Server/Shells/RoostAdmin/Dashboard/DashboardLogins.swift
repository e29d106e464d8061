import RoostCore

/// The links that log in to one node's dashboard, and the browsers that have used one. Only hashes of secrets are here.
public struct DashboardLogins: Sendable {
    /// A link, or a browser's login.
    public struct Grant: Codable, Equatable, Sendable {
        /// The hash of its secret.
        public var hash: String
        /// For whom the link was made.
        public let name: String
        /// Whether it only reads.
        public let readOnly: Bool
        /// When it ends.
        public var expiresAtMs: WallTime

        /// Creates a grant.
        public init(hash: String, name: String, readOnly: Bool, expiresAtMs: WallTime) {
            (self.hash, self.name, self.readOnly, self.expiresAtMs) = (hash, name, readOnly, expiresAtMs)
        }
    }

    /// The limit for links, and for logins. The oldest link makes room, and the login that would end first.
    public static let countMax: Int = 256

    /// The logins.
    public private(set) var sessions: [Grant]
    private var links: [(grant: Grant, stay: TimeSpan)] = []

    /// Begins with the stored logins.
    public init(sessions: [Grant] = []) {
        self.sessions = sessions
    }

    /// Adds a link, whose login will last for `stay`.
    public mutating func offer(_ link: Grant, stay: TimeSpan) {
        links = Array(links.suffix(Self.countMax - 1)) + [(grant: link, stay: stay)]
    }

    /// Uses up a link and begins a login; `nil` if the link is unknown, used or too old.
    /// Logins that have ended by `expiryTime`, or else by now, are deleted.
    public mutating func redeem(
        link: String, for session: String, now: WallTime, expiryTime: WallTime? = nil
    ) -> Grant? {
        guard let index = links.firstIndex(where: { $0.grant.hash == link && $0.grant.expiresAtMs > now }) else {
            return nil
        }
        let used = links.remove(at: index)
        var grant: Grant = used.grant
        (grant.hash, grant.expiresAtMs) = (session, now + used.stay)
        sessions.removeAll { $0.expiresAtMs <= expiryTime ?? now }
        sessions.sort { $0.expiresAtMs < $1.expiresAtMs }
        sessions = Array(sessions.suffix(Self.countMax - 1)) + [grant]
        return grant
    }

    /// The login with this hash, unless it has ended.
    public func session(_ hash: String, now: WallTime) -> Grant? {
        sessions.first { $0.hash == hash && $0.expiresAtMs > now }
    }

    /// Ends logins and links. Returns the number of logins that were still valid.
    public mutating func end(now: WallTime, where isMeant: (Grant) -> Bool) -> Int {
        let count: Int = sessions.count { isMeant($0) && $0.expiresAtMs > now }
        sessions.removeAll(where: isMeant)
        links.removeAll { isMeant($0.grant) }
        return count
    }
}
