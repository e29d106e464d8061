import HTTPTypes
import RoostAPI
import RoostTransport

/// Who has sent a request to the admin port. All but the admin have a list of resources: a new one is closed to them.
public enum AdminCaller: Equatable, Sendable {
    /// Has the node's admin token.
    case admin
    /// Has logged in to the dashboard with a link that was made for this name.
    case manager(name: String)
    /// Has the read token, or has logged in with a link that only reads.
    case reader
    /// A browser that loads the dashboard or logs in.
    case visitor

    /// Begins the token of a browser that has logged in.
    public static let sessionPrefix: String = "roost_session_"
    /// Begins the read token.
    public static let readPrefix: String = "roost_read_"
    /// Where a browser reads and ends its own login.
    public static let sessionPath: String = "/admin/v1/dashboard/session"
    /// The paths that carry the pieces of a backup.
    public static let bulkPrefixes: [String] = ["/admin/v1/backup/", "/admin/v1/restore/"]

    private static let readable: [String] =
        ["overview", "status", "ring", "ring/progress", "safe-to-stop", "upgrade", "certificate", "drain"]
        .map { "/admin/v1/\($0)" } + ["/metrics", "/admin/v1/openapi.json"]
    /// Each includes the paths below it.
    private static let manageable: [String] =
        ["ring", "drain", "undrain", "user", "users", "import", "invitations", "sign-up", "reports"]
        .map { "/admin/v1/\($0)/" }

    func mayAsk(_ request: HTTPRequest) -> Bool {
        guard self != .admin else { return true }
        let path: String = request.resourcePath
        guard self != .visitor else { return "\(path)/".hasPrefix("\(DashboardFiles.pagePath)/") }
        if path == Self.sessionPath || request.onlyReads && Self.readable.contains(path) { return true }
        return self != .reader && RequestTarget.isPlain(path) && Self.manageable.contains { "\(path)/".hasPrefix($0) }
    }
}

extension HTTPRequest {
    /// The path without its query.
    public var resourcePath: String { String((path ?? "").prefix { $0 != "?" }) }
    /// Whether the method is `GET` or `HEAD`.
    public var onlyReads: Bool { method == .get || method == .head }
    /// Whether the request or its answer is a piece of a backup.
    public var isBulk: Bool { AdminCaller.bulkPrefixes.contains { resourcePath.hasPrefix($0) } }
    /// The token in `Authorization`.
    public var shownToken: String? { UpgradeRequest.bearerToken(in: headerFields[.authorization]) }
}
