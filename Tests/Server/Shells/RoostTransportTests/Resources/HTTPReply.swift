import Foundation
import Testing

/// The response of a resource.
struct HTTPReply {
    let status: Int
    let headers: String
    let body: String

    /// Equal for two bodies with the same fields in any order.
    var fields: [Character] { body.sorted() }

    /// The value of a header.
    func header(_ name: String) -> String? {
        headers.split(separator: "\r\n").first { $0.lowercased().hasPrefix(name.lowercased() + ": ") }
            .map { String($0.dropFirst(name.count + 2)) }
    }

    /// The value of a string field.
    subscript(_ field: String) -> String {
        guard let start = body.range(of: "\"\(field)\":\"")?.upperBound,
            let end = body[start...].firstIndex(of: "\"")
        else { return "" }
        return String(body[start..<end])
    }
}

extension TestServer {
    /// Sends a request on a new connection.
    func ask(
        _ method: String, _ path: String, _ body: String = "", token: String? = nil, headers: [String: String] = [:]
    ) async throws -> HTTPReply {
        let client = try await connect()
        let authorization = token.map { "Authorization: Bearer \($0)\r\n" } ?? ""
        let more = headers.map { "\($0.key): \($0.value)\r\n" }.joined()
        client.send(
            "\(method) \(path) HTTP/1.1\r\nConnection: close\r\n\(authorization)\(more)"
                + "Content-Length: \(body.utf8.count)\r\n\r\n\(body)")
        #expect(await client.waits { $0.isClosed })
        let parts = client.text.split(separator: "\r\n\r\n", maxSplits: 1, omittingEmptySubsequences: false)
        return HTTPReply(
            status: client.text.split(separator: " ").dropFirst().first.flatMap { Int($0) } ?? 0,
            headers: String(parts.first ?? ""), body: String(parts.dropFirst().first ?? ""))
    }

    /// Creates an account and returns the token of its first device.
    func register(_ name: String) async throws -> String {
        try await ask("POST", "/v1/users", #"{"name":"\#(name)","password":"correct horse","session":true}"#)["token"]
    }
}
