import HTTPTypes
import RoostCore

/// Protects the admin port: only requests with the token are answered, and none from web pages.
///
/// The token alone would be enough. The other rules stop a page in an operator's browser early, even under a domain
/// name that the page's owner points at this machine (DNS rebinding).
public struct AdminGuard: Sendable {
    /// Why a request is refused.
    public enum Refusal: Error, Equatable, Sendable {
        /// The request comes from a web page.
        case fromWebPage
        /// The `Host` header names another host.
        case unknownHost
        /// The request carries no token.
        case tokenMissing
        /// The token does not match this node's.
        case tokenWrong
        /// The request would change something, but does not declare its body as JSON.
        case notJSON
    }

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

    /// Checks a request; `nil` when it may be answered.
    /// - Parameters:
    ///   - request: the head of the request.
    ///   - local: the address at which it arrived.
    /// - Returns: the first rule that it breaks.
    public func refusal(of request: HTTPRequest, at local: IPAddress) -> Refusal? {
        guard request.headerFields[.origin] == nil else { return .fromWebPage }
        guard knows(AdminGuard.host(of: request.authority ?? ""), at: local) else { return .unknownHost }
        guard let shown = UpgradeRequest.bearerToken(in: request.headerFields[.authorization]) else {
            return .tokenMissing
        }
        guard constantTimeEqual(Array(shown.utf8), token) else { return .tokenWrong }
        guard request.method != .get, request.method != .head else { return nil }
        let type = request.headerFields[.contentType]?.lowercased().prefix { $0 != ";" && $0 != " " }
        return type == "application/json" ? nil : .notJSON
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
