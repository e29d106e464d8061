import ArgumentParser
import Foundation
import RoostAdmin
import RoostConnection
import RoostCore
import RoostOperator

/// `roost dashboard`
struct DashboardCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "dashboard", abstract: "Print a link that logs a browser in to the dashboard.",
        discussion: "The link works once, on the node that has made it. That node shows the whole cluster.")

    private struct Printed: Encodable {
        let link: String
        let expiresAtMs: WallTime
    }

    private struct Ended: Codable {
        let ended: Int
    }

    @Flag(help: "For a wall screen: no actions, and no names of users.")
    var readOnly = false
    @Option(name: .customLong("for"), help: ArgumentHelp("Who will use it. (default: you)", valueName: "name"))
    var name: String?
    @Option(
        help: ArgumentHelp("How long the link works, up to 1d. (default: 10m)", valueName: "time"),
        transform: { try DashboardCommand.seconds($0, daysMax: 1) })
    var expires: UInt64?
    @Option(
        help: ArgumentHelp("How long the login lasts, up to 365d. (default: 7d; read-only: 365d)", valueName: "time"),
        transform: { try DashboardCommand.seconds($0, daysMax: 365) })
    var stay: UInt64?
    @Option(
        help: "Where the browser reaches the admin port, through a proxy or a tunnel.",
        transform: { try DashboardCommand.address($0) })
    var url: NodeAddress?
    @Flag(help: "End all links and logins on this node; with --for, those of one person.")
    var logOut = false
    @OptionGroup var node: NodeOption
    @Flag(help: "Print JSON.")
    var json = false

    private static func seconds(_ text: String, daysMax: Int) throws -> UInt64 {
        guard let time = Quantity(text)?.milliseconds, time >= 1000, time <= Double(daysMax) * 86_400_000 else {
            throw ValidationError("give a time with a unit, such as 30m or 12h, and at most \(daysMax)d")
        }
        return UInt64(time / 1000)
    }

    private static func address(_ typed: String) throws -> NodeAddress {
        var text: String = typed.lowercased().filter { !$0.isWhitespace }
        for ending in ["/", "/dashboard"] where text.hasSuffix(ending) { text.removeLast(ending.count) }
        let address = try NodeAddress(text, port: OperatorAccess.portDefault)
        guard address.usesTLS || isLocal(address) else {
            throw ValidationError("the dashboard needs https://, except on localhost")
        }
        return address
    }

    private static func isLocal(_ address: NodeAddress) -> Bool {
        address.host == "localhost" || IPAddress(address.host)?.isLoopback == true
    }

    func validate() throws {
        guard !logOut || !readOnly else { throw ValidationError("--log-out selects by --for, not by --read-only") }
    }

    func run() async throws {
        var terms = DashboardLink.Terms()
        terms.name = name
        let access: OperatorAccess = try await node.find().access
        if logOut {
            let answer: Ended = try await post(terms, to: "log-out", access)
            if json { return try printJSON(answer) }
            return print("Logins ended at \(access.address): \(answer.ended). Other nodes keep theirs.")
        }
        (terms.readOnly, terms.lifetimeS, terms.stayS) = (readOnly, expires, stay)
        try show(try await post(terms, to: "links", access), of: access.address)
    }

    private func post<Answer: Decodable>(
        _ terms: DashboardLink.Terms, to resource: String, _ access: OperatorAccess
    ) async throws -> Answer {
        do {
            let body: [UInt8] = try await access.resources.post("/admin/v1/dashboard/\(resource)", terms)
            return try JSONDecoder().decode(Answer.self, from: Data(body))
        } catch ClientError.refused(_, 404, _, _) {
            throw Refused("This node runs an older release without a dashboard. Upgrade it, or ask another node.")
        } catch ClientError.unreachable(let url, let reason) {
            throw Refused("The node does not answer (\(url): \(reason)). Start it, or ask another node.")
        }
    }

    private func show(_ made: DashboardLink, of port: NodeAddress) throws {
        let direct: String? = url?.description ?? (port.usesTLS ? port.description : made.origin)
        let local: NodeAddress = Self.isLocal(port) ? port : NodeAddress(host: "127.0.0.1", port: port.port)
        let link: String = (direct ?? local.description) + made.path
        if json { return try printJSON(Printed(link: link, expiresAtMs: made.expiresAtMs)) }
        print("This link logs in once\(readOnly ? ", only to read" : ""). It works until \(made.expiresAtMs.utcText).")
        print("\n\(link)\n")
        guard direct == nil else { return }
        print(
            local == port
                ? "If your browser is on another machine, first open a tunnel from there:"
                : "The admin port has no HTTPS, so first open a tunnel from the machine of your browser:")
        // sshd sets this to the client's address and port, then the server's.
        let ssh: [Substring] = ProcessInfo.processInfo.environment["SSH_CONNECTION"]?.split(separator: " ") ?? []
        let host: String = local != port ? port.host : ssh.count == 4 ? String(ssh[2]) : "THIS-HOST"
        print("  ssh -N -L \(port.port):\(port.authority) \(host)")
    }
}
