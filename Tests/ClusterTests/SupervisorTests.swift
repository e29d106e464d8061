import Foundation
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// A real node reports to a datagram socket, as it does under systemd.
    @Suite(.serialized) struct Supervised {
        @Test(arguments: [false, true])
        func `a node reports its start, its heartbeats and its stop`(isAbstract: Bool) async throws {
            try await TestCluster.prepare(1) { cluster in
                let name = isAbstract ? "@roost-\(UUID().uuidString)" : cluster.directory.appending(path: "notify").path
                let supervisor = try SupervisorSocket(name)
                func hears(_ line: String) async throws {
                    try await wait(for: "\(line) after \(supervisor.lines())") { supervisor.lines().contains(line) }
                }
                try await cluster[1].launch(prefix: ["env", "NOTIFY_SOCKET=\(name)", "WATCHDOG_USEC=400000"])
                try await hears("READY=1")
                #expect(supervisor.lines().first == "EXTEND_TIMEOUT_USEC=120000000")
                // The socket holds few datagrams, so it is read meanwhile.
                async let formed: Void = cluster.form()
                try await hears("STATUS=serving")
                try await formed
                try await wait(for: "heartbeats") { supervisor.lines().suffix(4).allSatisfy { $0 == "WATCHDOG=1" } }
                cluster[1].signal(SIGTERM)
                try await hears("STOPPING=1")
                #expect(try await cluster[1].ended() == 0)
            }
        }
    }
}

/// The supervisor's end of `NOTIFY_SOCKET`.
private final class SupervisorSocket {
    private let descriptor = socket(
        AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue), 0)
    private var received: [String] = []

    init(_ name: String) throws {
        var path = Array(name.utf8)
        if name.hasPrefix("@") { path[0] = 0 }
        var address = sockaddr_un()
        try #require(path.count < MemoryLayout.size(ofValue: address.sun_path))
        address.sun_family = sa_family_t(AF_UNIX)
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path) }
        let length = socklen_t(MemoryLayout<sa_family_t>.size + path.count)
        let result = withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { bind(descriptor, $0, length) }
        }
        try #require(result == 0)
    }

    deinit {
        close(descriptor)
    }

    /// All lines so far.
    func lines() -> [String] {
        var bytes = [UInt8](repeating: 0, count: 4096)
        while case let count = recv(descriptor, &bytes, 4096, 0), count > 0 {
            received += String(decoding: bytes[..<count], as: UTF8.self).components(separatedBy: "\n")
        }
        return received
    }
}
