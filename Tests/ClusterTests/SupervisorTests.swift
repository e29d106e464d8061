import Foundation
import Testing

extension ClusterProcessTests {
    /// A real node reports to a datagram socket, as it does under systemd.
    @Suite(.serialized) struct Supervised {
        @Test(.timeLimit(.minutes(2)), arguments: [false, true])
        func `a node reports its start, its heartbeats and its stop`(isAbstract: Bool) async throws {
            let cluster = try TestCluster(1)
            let name = isAbstract ? "@roost-\(UUID().uuidString)" : cluster.directory.appending(path: "notify").path
            let supervisor = try SupervisorSocket(name)
            let process = try RoostProcess(
                cluster[1].arguments, output: cluster[1].log,
                prefix: ["/usr/bin/env", "NOTIFY_SOCKET=\(name)", "WATCHDOG_USEC=400000"])
            do {
                try await wait(for: "READY") { supervisor.lines().contains("READY=1") }
                #expect(supervisor.lines().first == "EXTEND_TIMEOUT_USEC=120000000")
                _ = try await cluster[1].operate(["init"])
                try await wait(for: "STATUS") { supervisor.lines().contains("STATUS=serving") }
                try await wait(for: "heartbeats") { supervisor.lines().suffix(4).allSatisfy { $0 == "WATCHDOG=1" } }
                await process.signal(SIGTERM)
                try await wait(for: "STOPPING") { supervisor.lines().contains("STOPPING=1") }
                #expect(try await process.exitCode() == 0)
            } catch {
                cluster.printLogs()
                Issue.record(error, "\(supervisor.lines())")
            }
            await process.signal(SIGKILL)
            await cluster.end()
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
