import ArgumentParser
import Foundation
import Glibc
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostOperator

/// Which node an operator's command talks to, and how.
///
/// On a node's machine no option is needed: the command finds the node and its token by itself.
struct NodeOption: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "The node to ask: its name on this machine or its URL. (default: the node on this machine)",
            valueName: "name-or-url"))
    var node: String?
    @Option(help: "The node to ask, by its data directory.")
    var data: String?
    @Option(help: "For a node on another machine: a copy of the file admin-token in its data directory.")
    var tokenFile: String?

    /// The options that make a suggested command ask the same node.
    var suffix: String {
        [("--node", node), ("--data", data), ("--token-file", tokenFile)]
            .map { name, value in value.map { " \(name) \($0)" } ?? "" }.joined()
    }

    /// Gets the JSON at a path.
    func get<Answer: Decodable>(_ path: String, as: Answer.Type) async throws -> Answer {
        try await answered { try await find().access.resources.get(path) }
    }

    /// Posts a change and reads the JSON of the answer.
    func post<Answer: Decodable>(
        _ path: String, _ value: some Encodable, answerSeconds: Int = NodeResources.answerSecondsMax,
        as: Answer.Type
    ) async throws -> Answer {
        let access: OperatorAccess = try await find(toChange: true).access
        return try await answered { try await access.resources(answerSeconds: answerSeconds).post(path, value) }
    }

    /// Reads the JSON. A refused connection becomes advice: a data directory exists whether or not its node runs.
    private func answered<Answer: Decodable>(_ ask: () async throws -> [UInt8]) async throws -> Answer {
        do {
            return try JSONDecoder().decode(Answer.self, from: Data(try await ask()))
        } catch ClientError.unreachable(let url, let reason) where data != nil {
            throw Refused(
                "The node of \(data ?? "this directory") is not running (\(url): \(reason)). "
                    + "Start it with its usual settings: roost node --config FILE, or its service")
        }
    }

    /// A node and the access to it.
    struct Found {
        let access: OperatorAccess
        /// Its client address, if it runs on this machine.
        var clients: String?
        /// Its data directory, if it runs on this machine.
        var directory: String?

        init(_ node: LocalNode) {
            access = node.access
            clients = node.ports.clients
            directory = node.directory
        }

        init(_ access: OperatorAccess) {
            self.access = access
        }
    }

    /// Finds the node. Among several members of one cluster on this machine, any will do. To change something while all
    /// nodes still wait, the caller must name one.
    func find(toChange: Bool = false) async throws -> Found {
        if let data { return Found(try LocalNode(directory: URL(filePath: data).standardizedFileURL.path)) }
        let processes = NodeProcesses()
        if let node { return try find(node, among: processes) }
        guard let first = processes.nodes.first else { throw NodeOption.noneHere(processes) }
        guard processes.nodes.count > 1 else { return Found(first) }
        // A node that hangs must not hold up a look. A change waits for it, because it may be of another cluster.
        let members = try await NodeOption.members(
            among: processes.nodes, answerSeconds: toChange ? NodeResources.answerSecondsMax : 2)
        guard Set(members.map(\.cluster)).count <= 1, !members.isEmpty || !toChange else {
            throw NodeOption.severalHere(processes.nodes)
        }
        return Found(members.first?.node ?? first)
    }

    /// The nodes that answer and have a ring, each with the id of its cluster.
    private static func members(
        among nodes: [LocalNode], answerSeconds: Int
    ) async throws -> [(node: LocalNode, cluster: String)] {
        var members: [(node: LocalNode, cluster: String)] = []
        for node in nodes {
            do {
                let admin: NodeResources = node.access.resources(answerSeconds: answerSeconds)
                members.append((node, try await admin.get("/admin/v1/ring", as: RingReport.self).cluster))
            } catch let error as ClientError where error.isOfOneNode {
                continue
            }
        }
        return members
    }

    private func find(_ text: String, among processes: NodeProcesses) throws -> Found {
        let named = processes.nodes.filter { $0.ports.name == text.lowercased() }
        guard named.count < 2 else { throw NodeOption.severalHere(named) }
        if let node = named.first { return Found(node) }
        let address = try NodeAddress(text, port: OperatorAccess.portDefault)
        if let tokenFile {
            let token = try NodeOption.token(in: tokenFile)
            return Found(OperatorAccess(address: address, token: token))
        }
        if let node = processes.node(at: address) { return Found(node) }
        throw Refused(
            """
            No node on this machine is called \(text)\(NodeOption.list(processes.nodes)).
            For a node on another machine, run this command there, or add --token-file with a copy of the file \
            admin-token from its data directory.
            """)
    }

    private static func token(in file: String) throws -> String {
        guard Glibc.access(file, R_OK) == 0 else { throw ChatFailure(system: "read", URL(filePath: file)) }
        do {
            let bytes: Data = try FileHandle(forReadingFrom: URL(filePath: file)).read(upToCount: 4096) ?? Data()
            return String(decoding: SavedText.utf8(Array(bytes)), as: UTF8.self).filter { !$0.isWhitespace }
        } catch {
            throw Refused("cannot read \(file): it must be a copy of the text file admin-token")
        }
    }

    private static func list(_ nodes: [LocalNode]) -> String {
        nodes.isEmpty ? "" : ". Running here: \(nodes.map(\.ports.name).joined(separator: ", "))"
    }

    private static func severalHere(_ nodes: [LocalNode]) -> Refused {
        let names = Set(nodes.map(\.ports.name))
        let lines = nodes.map { node in
            names.count == nodes.count ? "  --node \(node.ports.name)" : "  --data \(node.directory)"
        }
        return Refused(
            "\(nodes.count) nodes run on this machine. Choose one:\n\(lines.joined(separator: "\n"))")
    }

    private static func noneHere(_ processes: NodeProcesses) -> Refused {
        guard let hidden = processes.hidden.first else {
            return Refused(
                """
                No node runs on this machine. Start one: roost node
                To ask a node on another machine: --node http://HOST:\(OperatorAccess.portDefault) --token-file FILE
                """)
        }
        return Refused(
            "A node runs here as another user (process \(hidden)): run this command as root or as that user.")
    }
}

extension NodeResources {
    func get<Answer: Decodable>(_ path: String, as: Answer.Type) async throws -> Answer {
        try JSONDecoder().decode(Answer.self, from: Data(try await get(path)))
    }

    /// Posts a value as JSON. Throws if the status is an error.
    func post(_ path: String, _ value: some Encodable) async throws -> [UInt8] {
        let answer = try await request(.POST, path, json: Array(try JSONEncoder().encode(value)))
        guard answer.isSuccess else { throw answer.refusal(of: "\(address)\(path)") }
        return answer.body
    }
}

/// Prints a value as JSON with sorted keys.
func printJSON(_ value: some Encodable) throws {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
    Output.json(try encoder.encode(value))
}
