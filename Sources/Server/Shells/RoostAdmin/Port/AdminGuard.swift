import HTTPTypes
import RoostAPI
import RoostCore
import RoostTransport

/// Protects the admin port: only requests with a token are answered, and none from web pages but the dashboard.
///
/// The token alone would be enough. The other rules stop a page in an operator's browser early, even under a domain
/// name that the page's owner points at this machine (DNS rebinding).
public struct AdminGuard: Sendable {
    private let token: [UInt8]
    private let hosts: [String]

    /// Creates a guard.
    /// - Parameters:
    ///   - token: the token that each request must carry.
    ///   - hosts: valid host names, besides `localhost` and the address that the request arrived at.
    public init(token: String, hosts: [String]) {
        self.token = Array(token.utf8)
        self.hosts = hosts.map { $0.lowercased() }
    }

    /// Finds out who has sent a request, and checks that it may be answered.
    /// - Parameters:
    ///   - request: the head of the request.
    ///   - local: the address at which it arrived.
    ///   - hasTLS: whether the caller has sent it with TLS.
    ///   - holder: looks up the read token or that of a login.
    /// - Returns: the caller.
    /// - Throws: the first rule that the request breaks.
    public func caller(
        of request: HTTPRequest, at local: IPAddress, hasTLS: Bool, holder: (String) -> AdminCaller?
    ) throws(Denial) -> AdminCaller {
        let shown: String = request.shownToken ?? ""
        let isVisit: Bool = AdminCaller.visitor.mayAsk(request)
        let isBrowser: Bool = isVisit || shown.utf8.starts(with: AdminCaller.sessionPrefix.utf8)
        guard isBrowser || shown.utf8.starts(with: AdminCaller.readPrefix.utf8) else {
            if let refusal = refusal(of: request, at: local) { throw refusal }
            return .admin
        }
        let authority: String = request.authority?.lowercased() ?? ""
        let ownOrigin: String = "\(hasTLS ? "https" : "http")://\(authority)"
        guard request.headerFields[.origin] ?? ownOrigin == ownOrigin else { throw .fromWebPage }
        let host: Substring = AdminGuard.host(of: authority)
        guard knows(host, at: local) else { throw .unknownHost }
        // The browser's view counts: a tunnel or a container's port does not arrive on loopback.
        let isLocal: Bool = host == "localhost" || IPAddress(text: host.utf8)?.isLoopback == true
        guard hasTLS || isLocal || !isBrowser else { throw .needsTLS }
        guard let caller: AdminCaller = isVisit ? .visitor : holder(shown) else { throw .tokenEnded }
        guard caller.mayAsk(request) else { throw .notAllowed }
        guard AdminGuard.declaresBody(request) else { throw .notJSON }
        return caller
    }

    /// Checks a request that needs the admin token; `nil` when it may be answered.
    /// - Parameters:
    ///   - request: the head of the request.
    ///   - local: the address at which it arrived.
    /// - Returns: the first rule that it breaks.
    public func refusal(of request: HTTPRequest, at local: IPAddress) -> Denial? {
        guard request.headerFields[.origin] == nil else { return .fromWebPage }
        guard knows(AdminGuard.host(of: request.authority ?? ""), at: local) else { return .unknownHost }
        guard let shown = request.shownToken else { return .tokenMissing }
        guard constantTimeEqual(Array(shown.utf8), token) else { return .tokenWrong }
        return AdminGuard.declaresBody(request) ? nil : .notJSON
    }

    /// A web form can send neither of the two types.
    private static func declaresBody(_ request: HTTPRequest) -> Bool {
        guard !request.onlyReads else { return true }
        let type = request.headerFields[.contentType]?.lowercased().prefix { $0 != ";" && $0 != " " }
        return type == "application/json" || type == "application/octet-stream" && request.isBulk
    }

    private func knows(_ host: Substring, at local: IPAddress) -> Bool {
        if let address = IPAddress(text: host.utf8) { return address.isLoopback || address == local }
        let name = host.lowercased()
        return name == "localhost" || hosts.contains(name)
    }

    /// The host part of `host:port`, without the brackets of an IPv6 address.
    private static func host(of authority: String) -> Substring {
        if authority.hasPrefix("[") { return authority.dropFirst().prefix { $0 != "]" } }
        return authority.prefix { $0 != ":" }
    }
}

/// Why the guard refuses a request.
extension Denial {
    package static let fromWebPage = Denial(
        .forbidden, "FROM_WEB_PAGE", "the admin port refuses requests from web pages (Origin is set)")
    package static let unknownHost = Denial(
        .wrongHost, "UNKNOWN_HOST",
        "unknown Host: use the node's address, or add the name with --admin-hosts")
    package static let tokenMissing = Denial(
        .unproven, "TOKEN_MISSING",
        "this needs a token: send Authorization: Bearer with the content of \(NodePorts.tokenFileName) from the"
            + " data directory. In a browser, open /dashboard")
    package static let tokenWrong = Denial(
        .unproven, "TOKEN_WRONG",
        "wrong token: use \(NodePorts.tokenFileName) from this node's data directory")
    package static let tokenEnded = Denial(
        .unproven, "TOKEN_WRONG",
        "this token has ended or is wrong: roost read-token and roost dashboard give valid ones")
    package static let notAllowed = Denial(
        .forbidden, "NOT_ALLOWED",
        "this token does not allow that: use \(NodePorts.tokenFileName) from this node's data directory")
    package static let needsTLS = Denial(
        .forbidden, "NEEDS_TLS",
        "the dashboard needs https://, except on localhost: roost dashboard shows how to open a tunnel")
    package static let notJSON = Denial(
        .wrongType, "NOT_JSON", "a change needs Content-Type: application/json")
}
