import Foundation
import RoostNemesis
import Testing

/// Virtual hosts for the nodes of a test: namespaces with addresses and names, created by `cluster/hosts`.
struct TestHosts: Sendable {
    static let absence: Comment = "virtual hosts need root and iproute2"

    /// Whether this machine supports them.
    static var areAvailable: Bool {
        geteuid() == 0
            && ["/usr/sbin/ip", "/usr/bin/ip", "/sbin/ip", "/bin/ip"].contains {
                FileManager.default.isExecutableFile(atPath: $0)
            }
    }

    let network: Network
    let addressing: Network.Addressing

    /// Creates hosts 1 to `count`.
    static func open(_ count: Int, addressing: Network.Addressing) async throws -> TestHosts {
        let hosts = TestHosts(network: try await Network.open(), addressing: addressing)
        for host in 1...count { try await hosts.network.add(host) }
        return hosts
    }

    /// The host and addresses for a node.
    func place(_ host: Int, clockAhead: Int = 0) -> TestNode.Place {
        let any = addressing == .ipv6 ? "[::]" : "0.0.0.0"
        return TestNode.Place(
            host: network.address(host), prefix: network.prefix(host, clockAhead: clockAhead),
            listen: ["--listen", "\(any):7400", "--peer-listen", "\(any):7401"],
            peerAddress: network.authority(host, port: 7401, addressing))
    }
}
