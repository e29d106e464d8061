import RoostCore

/// The answer of `POST /admin/v1/dashboard/links`.
public struct DashboardLink: Codable, Sendable {
    /// The body of the request.
    public struct Terms: Codable, Sendable {
        /// The name for the record of changes.
        public var name: String?
        /// Whether the login only reads.
        public var readOnly: Bool?
        /// How many seconds the link works.
        public var lifetimeS: UInt64?
        /// How many seconds the browser stays logged in.
        public var stayS: UInt64?

        /// The default terms.
        public init() {}
    }

    /// What follows the address of the admin port. The secret is in the fragment, which browsers do not send.
    public let path: String
    /// The port's address with HTTPS, if other machines can use one.
    public let origin: String?
    /// When the link ends.
    public let expiresAtMs: WallTime
}
