import Foundation
import NIOHTTP1
import RoostConnection

extension RoostClient {
    /// The id of the cluster of these nodes. An app that talks to several can name its directories after it.
    public static func cluster(at nodes: [String]) async throws(Failure) -> String {
        struct Readiness: Decodable {
            let cluster: String?
            let reasons: [String]
        }
        let answer = try await exchange(.GET, "/readyz", nil, token: nil, nodes: try addresses(nodes))
        if case .refused(_, _, "UNAVAILABLE", _) = answer.refusal(of: "") { throw Failure(answer) }
        let readiness = try decode(Readiness.self, from: answer.body)
        guard let id = readiness.cluster, !id.isEmpty, id.allSatisfy({ $0.isHexDigit || $0 == "-" }) else {
            throw .refused(code: "NOT_READY", text: readiness.reasons.joined(separator: "; "))
        }
        return id
    }

    func transfers() throws(Failure) -> FileTransfers {
        FileTransfers(nodes: network.nodes, token: try credentials().token)
    }

    /// Sends a request as this device, and returns the body of a successful answer.
    @discardableResult
    func request(
        _ method: HTTPMethod, _ path: String, _ body: (any Encodable & Sendable)? = nil
    ) async throws(Failure) -> [UInt8] {
        let token = try credentials().token
        let answer = try await RoostClient.exchange(method, path, body, token: token, nodes: network.nodes)
        // An answer that comes after logging out must not reach the emptied database.
        guard login.owner != nil else { throw .notLoggedIn }
        guard answer.isSuccess else { throw Failure(answer) }
        if Restores.isChange(method, path) { backgroundStep { try Restores($0.history).noteChange(method, path) } }
        return answer.body
    }

    func request<Value: Decodable>(
        _ method: HTTPMethod, _ path: String, _ body: (any Encodable & Sendable)? = nil, as type: Value.Type
    ) async throws(Failure) -> Value {
        try RoostClient.decode(type, from: try await request(method, path, body))
    }

    static func decode<Value: Decodable>(_ type: Value.Type, from body: [UInt8]) throws(Failure) -> Value {
        do {
            return try JSONDecoder().decode(type, from: Data(body))
        } catch {
            throw .unreachable(reason: "the answer has an unknown format: check the node's address, or update this app")
        }
    }

    /// Tries the nodes in turn. A POST is repeated only if it has not reached a node, because it may create something.
    static func exchange(
        _ method: HTTPMethod, _ path: String, _ body: (any Encodable & Sendable)?, token: String?, nodes: [NodeAddress]
    ) async throws(Failure) -> HTTPAnswer {
        let json = try Failure.converting { try body.map { Array(try JSONEncoder().encode($0)) } }
        var outcome = Result<HTTPAnswer, Failure>.failure(.cancelled)
        for (index, node) in nodes.enumerated() {
            guard !Task.isCancelled else { throw .cancelled }
            do {
                let answer = try await NodeResources(node).request(method, path, token: token, json: json)
                guard answer.status >= 500, method != .POST else { return answer }
                outcome = .success(answer)
            } catch {
                if index == 0 { outcome = .failure(Failure(error)) }
                if case .unreachable = error { continue }
                if method == .POST { throw Failure(error) }
            }
        }
        return try outcome.get()
    }
}

extension RoostClient.Failure {
    init(_ answer: HTTPAnswer) {
        self.init(answer.refusal(of: ""))
        if answer.status >= 500 { self = .unreachable(reason: description) }
    }
}
