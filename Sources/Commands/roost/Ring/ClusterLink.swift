import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostOperator

/// Asks a node, and other nodes on this machine if that one fails. A command that watches the cluster survives the end
/// of a node.
struct ClusterLink {
    private var nodes: [OperatorAccess]

    init(_ node: OperatorAccess) {
        nodes = [node]
    }

    /// The node to ask first.
    private var node: OperatorAccess { nodes[0] }

    /// Learns which other nodes to ask: members of the cluster on this machine whose tokens are readable.
    mutating func learn(_ reports: [NodeReport]) {
        let members = reports.filter { ["serving", "draining", "cutOff"].contains($0.state) }
        for local in NodeProcesses().nodes where !nodes.contains(local.access) {
            if members.contains(where: { $0.name == local.ports.name && $0.clientAddress == local.ports.clients }) {
                nodes.append(local.access)
            }
        }
    }

    mutating func get<Answer: Decodable>(_ path: String, as: Answer.Type) async throws -> Answer {
        var first: ClientError?
        for _ in nodes.indices {
            do throws(ClientError) {
                return try decode(try await node.resources.get(path), of: path)
            } catch {
                guard error.isOfOneNode else { throw error }
                if first == nil { first = error }
                nodes.append(nodes.removeFirst())
            }
        }
        throw first ?? .invalidAddress("no node")
    }

    /// Posts to the first node only: a change must not be requested twice.
    func post<Answer: Decodable>(_ path: String, _ value: some Encodable, as: Answer.Type) async throws -> Answer {
        try decode(try await node.resources.post(path, value), of: path)
    }

    private func decode<Answer: Decodable>(_ body: [UInt8], of path: String) throws(ClientError) -> Answer {
        do {
            return try JSONDecoder().decode(Answer.self, from: Data(body))
        } catch {
            throw .malformedAnswer(url: "\(node.address)\(path)", reason: "\(error)")
        }
    }
}

extension ClientError {
    /// Whether another node may be able to answer.
    var isOfOneNode: Bool {
        switch self {
        case .unreachable, .timedOut, .connectionLost: true
        case .refused(_, _, let code, _): code == "STARTING" || code == "NO_RING"
        case .invalidAddress, .malformedAnswer: false
        }
    }
}
