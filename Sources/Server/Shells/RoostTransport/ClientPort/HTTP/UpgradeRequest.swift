import Foundation
import NIOHTTP1
import RoostFrameCodec

/// Tells upgrades from other requests.
package enum UpgradeRequest {
    /// The path of the WebSocket resource.
    static let path = "/v1/connect"

    /// The result of reading a request head.
    enum Reading: Equatable {
        /// A request for another resource.
        case other
        /// A valid WebSocket upgrade.
        case webSocket(ClientEncoding, bearerToken: String?)
        /// An invalid WebSocket upgrade.
        case refused(HTTPRefusal)
    }

    /// Reads `head` according to RFC 6455 section 4.2.1.
    static func read(_ head: HTTPRequestHead) -> Reading {
        guard RequestTarget.isPlain(head.uri) else { return .refused(.ambiguousPath) }
        guard head.path == path else { return .other }
        guard head.method == .GET else {
            return .refused(
                HTTPRefusal(
                    status: .methodNotAllowed, code: .methodNotAllowed, text: "\(path) takes GET only",
                    headers: ["Allow": "GET"]))
        }
        let isUpgrade =
            head.headers[canonicalForm: "Upgrade"].contains { $0.lowercased() == "websocket" }
            && head.headers[canonicalForm: "Connection"].contains { $0.lowercased() == "upgrade" }
        guard isUpgrade, head.version == .http1_1 else {
            return .refused(upgradeRequired("\(path) is a WebSocket: upgrade the connection"))
        }
        guard head.headers["Sec-WebSocket-Version"] == ["13"] else {
            return .refused(upgradeRequired("Sec-WebSocket-Version must be 13"))
        }
        let keys = head.headers["Sec-WebSocket-Key"]
        guard keys.count == 1, Data(base64Encoded: keys[0])?.count == 16 else {
            return .refused(bad(.badUpgrade, "Sec-WebSocket-Key must be 16 bytes in base64"))
        }
        guard head.headers["Transfer-Encoding"].isEmpty, head.headers["Content-Length"].allSatisfy({ $0 == "0" }) else {
            return .refused(bad(.badUpgrade, "an upgrade must have no body"))
        }
        let offered = head.headers[canonicalForm: "Sec-WebSocket-Protocol"]
        guard let encoding = offered.lazy.compactMap({ ClientEncoding(subprotocol: $0) }).first else {
            let known = ClientEncoding.allCases.map(\.subprotocol).joined(separator: " or ")
            return .refused(bad(.unknownSubprotocol, "Sec-WebSocket-Protocol must offer \(known)"))
        }
        return .webSocket(encoding, bearerToken: bearerToken(in: head.headers["Authorization"].first))
    }

    /// The bearer token of an `Authorization` header (RFC 6750 section 2.1).
    package static func bearerToken(in authorization: String?) -> String? {
        guard let authorization, authorization.prefix(7).lowercased() == "bearer " else { return nil }
        return String(authorization.dropFirst(7))
    }

    private static func upgradeRequired(_ text: String) -> HTTPRefusal {
        HTTPRefusal(
            status: .upgradeRequired, code: .upgradeRequired, text: text,
            headers: ["Upgrade": "websocket", "Sec-WebSocket-Version": "13"])
    }

    private static func bad(_ code: ErrorAnswer.Code, _ text: String) -> HTTPRefusal {
        HTTPRefusal(status: .badRequest, code: code, text: text)
    }
}
