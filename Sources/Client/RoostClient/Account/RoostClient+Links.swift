import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore

extension RoostClient {
    /// The node that the link of an invitation or a password reset names; `nil` for a code alone.
    public static func node(ofLink link: String) -> String? {
        guard let url = URLComponents(string: link.trimmingCharacters(in: .whitespacesAndNewlines)),
            let scheme = url.scheme?.lowercased(), let port = ["http": 80, "https": 443][scheme],
            let host = url.encodedHost
        else { return nil }
        return "\(scheme)://\(host):\(url.port ?? port)"
    }

    /// Checks an operator's link for a new password, or its code, without using it. Returns the account's name.
    public static func user(ofResetLink link: String, at nodes: [String]) async throws(Failure) -> String {
        try await postReset(["code": link], to: nodes).user
    }

    /// Sets a password with such a link, which works once. Returns the account's name. Log in afterwards.
    @discardableResult
    public static func resetPassword(link: String, to password: String, at nodes: [String]) async throws(Failure)
        -> String
    {
        try await postReset(["code": link, "password": password], to: nodes).user
    }

    static func postReset(_ body: [String: String], to nodes: [String]) async throws(Failure)
        -> (user: String, password: OwnPassword)
    {
        struct Answer: Decodable { let user: String }
        let answer = try await exchange(.POST, "/v1/password-reset", body, token: nil, nodes: try addresses(nodes))
        guard answer.isSuccess else { throw Failure(answer) }
        return (try userName(try decode(Answer.self, from: answer.body).user).text, OwnPassword(answer))
    }
}
