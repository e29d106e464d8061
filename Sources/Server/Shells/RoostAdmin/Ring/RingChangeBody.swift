import RoostAPI
import RoostControl
import RoostCore
import RoostTransport

/// The body of `POST /admin/v1/ring/plan` and `POST /admin/v1/ring/change`.
struct RingChangeBody: Decodable {
    /// `add`, `remove`, `replace`, `forget`, `accept-loss`, `pause`, `resume`, `limit`, `islands` or `abort`.
    var verb: String
    /// The name of the node to change; for `add` and `accept-loss`, several names separated by commas.
    var node: String?
    /// The name of the node that replaces it.
    var with: String?
    /// The limit; 0 for none.
    var bytesPerSecond: UInt64?
    /// The number of islands.
    var count: Int?

    /// The requested change.
    func request() throws(Denial) -> RingRequest {
        switch verb {
        case "add":
            let nodes: [String] = try names()
            return nodes.count > 1 ? .addAll(nodes) : .add(try name(nodes.first, "node"))
        case "remove": return .remove(try name(node, "node"))
        case "replace": return .replace(try name(node, "node"), with: try name(with, "with"))
        case "forget": return .forget(try name(node, "node"))
        case "accept-loss": return .acceptLoss(try names(), at: WallClock.now)
        case "pause": return .pause
        case "resume": return .resume
        case "limit":
            guard let bytesPerSecond else { throw .badAdminRequest("limit needs bytesPerSecond") }
            return .limit(bytesPerSecond: bytesPerSecond)
        case "islands":
            guard let count, count > 0 else { throw .badAdminRequest("islands needs a count of 1 or more") }
            return .islands(count)
        case "abort": return .abort
        default: throw .badAdminRequest("unknown verb '\(verb.prefix(32))'")
        }
    }

    private func names() throws(Denial) -> [String] {
        try name(node, "node").split(separator: ",").prefix(Limits.membersMax).map { String($0) }
    }

    private func name(_ value: String?, _ field: String) throws(Denial) -> String {
        guard let value, !value.isEmpty else { throw .badAdminRequest("\(verb) needs '\(field)'") }
        return value
    }
}
