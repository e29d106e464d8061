import Foundation

/// Virtual hosts for nodes on this machine. Each has its own addresses, a name and, on request, a wrong clock. The
/// script `cluster/hosts` creates them, as for `./cluster/up --hosts`.
package struct Network: Sendable {
    /// The form in which nodes get the addresses of the others.
    package enum Addressing: String, CaseIterable, Sendable {
        case ipv4 = "IPv4"
        case ipv6 = "IPv6"
        case names
    }

    /// Whether a host can have a wrong clock, which needs libfaketime.
    package static var hasClocks: Bool {
        ["x86_64", "aarch64"].contains { FileManager.default.fileExists(atPath: "/usr/lib/\($0)-linux-gnu/faketime") }
    }

    private let name: String
    /// The first three parts of every address.
    private let subnet: String

    private static let script = URL(filePath: #filePath).appending(path: "../../../../../cluster/hosts")
        .standardized.path

    /// Creates a network. Throws if this machine does not allow it: no root, no iproute2, or a kernel without
    /// namespaces.
    ///
    /// With a subnet such as `10.0.0`, the hosts get its addresses, and this machine cannot reach them.
    package static func open(subnet: String? = nil) async throws -> Network {
        let name = "r" + String(UInt32.random(in: 0...UInt32.max), radix: 36)
        try await Command.run([script, "open", name] + (subnet.map { [$0] } ?? []))
        let address = try await Command.run([script, "address", name, "1"]).prefix { !$0.isWhitespace }
        return Network(name: name, subnet: address.split(separator: ".").dropLast().joined(separator: "."))
    }

    /// Creates a host, numbered from 1.
    package func add(_ host: Int) async throws {
        try await call("add", ["\(host)"])
    }

    /// The IPv4 address of a host.
    package func address(_ host: Int) -> String { "\(subnet).\(host)" }

    /// Its IPv6 address.
    package func addressIPv6(_ host: Int) -> String {
        "fd00:\(subnet.split(separator: ".").joined(separator: ":"))::\(host)"
    }

    /// A port of a host, as `host:port`. Only the hosts can look up the names.
    package func authority(_ host: Int, port: Int, _ addressing: Addressing) -> String {
        switch addressing {
        case .ipv4: "\(address(host)):\(port)"
        case .ipv6: "[\(addressIPv6(host))]:\(port)"
        case .names: "n\(host):\(port)"
        }
    }

    /// The prefix that runs a command on a host, with a wall clock that is ahead by some seconds.
    package func prefix(_ host: Int, clockAhead: Int = 0) -> [String] {
        [Network.script, "run", name, "\(host)"] + (clockAhead == 0 ? [] : ["--clock", "\(clockAhead)"])
    }

    /// Drops all packets from one host to another from now on.
    package func cut(from: Int, to: Int) async throws {
        try await call("cut", ["\(from)", "\(to)"])
    }

    /// Puts hosts on a site, numbered from 1, whose uplink delays each packet. This machine stays close to them.
    func addSite(_ site: Int, of hosts: [Int], milliseconds: Int) async throws {
        try await call("site", ([site, milliseconds] + hosts).map { "\($0)" })
    }

    /// Cuts a site off from the others, or connects it again.
    func setUplink(of site: Int, isUp: Bool) async throws {
        try await call("uplink", ["\(site)", isUp ? "up" : "down"])
    }

    /// Stops dropping packets.
    package func healAll() async throws {
        try await call("heal")
    }

    /// Removes all hosts.
    package func close() async {
        do {
            try await call("close")
        } catch {
            print("left behind: \(error)")
        }
    }

    private func call(_ command: String, _ arguments: [String] = []) async throws {
        try await Command.run([Network.script, command, name] + arguments)
    }
}
