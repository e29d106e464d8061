import NIOHTTP1
import RoostConnection

/// Creates the users of a workload.
struct WorkloadAccounts: Sendable {
    let nodes: [NodeAddress]
    /// The beginning of each name.
    var prefix: String = "user"
    var password: String = "correct horse"

    /// Each reader adds its sender as a contact. Hostile clients may use up the share of a mailbox that strangers have,
    /// and a reader who is away gets more messages than one stranger may send.
    func make(_ count: Int) async throws -> [Credentials] {
        var users: [Credentials] = []
        for index in 0..<count { users.append(try await register(index)) }
        for (index, writer) in users.enumerated() {
            let reader: Credentials = users[(index + 1) % count]
            let path: String = "/v1/contacts/\(writer.user)"
            let answer: HTTPAnswer = try await node(index).request(.PUT, path, token: reader.token)
            guard answer.isSuccess else { throw answer.refusal(of: path) }
        }
        return users
    }

    /// Waits if the node limits sign-ups.
    private func register(_ index: Int) async throws -> Credentials {
        for _ in 0..<Int(hangSeconds) {
            do {
                return try await node(index).register("\(prefix)-\(index)", password: password)
            } catch {
                guard case ClientError.refused(_, 429, _, _) = error else { throw error }
                try await Task.sleep(for: .seconds(1))
            }
        }
        throw NemesisError.timedOut(what: "a node to allow another sign-up", seconds: hangSeconds)
    }

    private func node(_ index: Int) -> NodeResources { NodeResources(nodes[index % nodes.count]) }
}
