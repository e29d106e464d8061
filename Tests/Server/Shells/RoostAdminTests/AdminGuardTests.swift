import HTTPTypes
import RoostAPI
import RoostAdmin
import RoostCore
import Testing

@Suite struct AdminGuardTests {
    private let operators = AdminGuard(token: "secret", hosts: ["Roost.Example"])

    private func refusal(
        _ method: HTTPRequest.Method = .get, host: String? = "127.0.0.1:7402", token: String? = "secret",
        _ fields: HTTPFields = [:]
    ) throws -> Denial? {
        var fields = fields
        if let token { fields[.authorization] = "Bearer \(token)" }
        let request = HTTPRequest(
            method: method, scheme: "http", authority: host, path: "/admin/v1/user", headerFields: fields)
        return operators.refusal(of: request, at: try #require(IPAddress("10.0.0.1")))
    }

    @Test func `a request with the token is answered`() throws {
        #expect(try refusal() == nil)
        #expect(try refusal(.post, [.contentType: "application/json; charset=utf-8"]) == nil)
    }

    @Test func `a request without the right token is refused`() throws {
        for none in [nil, ""] { #expect(try refusal(token: none) == .tokenMissing) }
        for wrong in ["secre", "secrets", "Secret"] { #expect(try refusal(token: wrong) == .tokenWrong) }
    }

    @Test func `a web page is refused, even with the token`() throws {
        #expect(try refusal(.get, [.origin: "https://evil.example"]) == .fromWebPage)
        #expect(try refusal(.get, [.origin: "null"]) == .fromWebPage)
        #expect(try refusal(.get, [.origin: "http://127.0.0.1:7402"]) == .fromWebPage)
    }

    @Test func `a change must be declared as JSON, which a web form cannot do`() throws {
        #expect(try refusal(.post) == .notJSON)
        #expect(try refusal(.post, [.contentType: "text/plain"]) == .notJSON)
        #expect(try refusal(.delete, [.contentType: "text/plain;application/json"]) == .notJSON)
    }

    @Test(arguments: ["localhost", "LOCALHOST:7402", "127.0.0.1", "[::1]:7402", "10.0.0.1:7402", "roost.example:80"])
    func `a request to one of the port's own names is answered`(host: String) throws {
        #expect(try refusal(host: host) == nil)
    }

    @Test(arguments: ["evil.example:7402", "10.0.0.2", "", "localhost.evil.example", "127.0.0.1.evil.example"])
    func `another name is refused, even if it resolves to this machine`(host: String) throws {
        #expect(try refusal(host: host) == .unknownHost)
    }

    @Test func `only the pieces of a backup may be binary`() throws {
        let fields: HTTPFields = [.authorization: "Bearer secret", .contentType: "application/octet-stream"]
        let piece = HTTPRequest(
            method: .post, scheme: "http", authority: "localhost", path: "/admin/v1/restore/files", headerFields: fields
        )
        let local = try #require(IPAddress("10.0.0.1"))
        #expect(operators.refusal(of: piece, at: local) == nil)
        #expect(try refusal(.post, fields) == .notJSON)
    }

    @Test func `a request without a host is refused`() throws {
        #expect(try refusal(host: nil) == .unknownHost)
    }
}
