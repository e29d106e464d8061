import Foundation
import Glibc
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostNemesis
import RoostPrograms
import Testing

extension ClusterProcessTests {
    /// The admin port of real nodes, and how commands find it.
    @Suite(.serialized) struct AdminPort {
        @Test func `only the admin port answers operators, and only those with the token`() async throws {
            try await TestCluster.run(1) { cluster in
                let node = cluster[1]
                for path in ["/admin/v1/status", "//admin/v1/status", "/metrics"] {
                    #expect(try await NodeResources(node.address).request(.GET, path).status == 404, "\(path)")
                }
                let operators = try node.operators()
                let stranger = NodeResources(operators.address)
                for path in ["/admin/v1/status", "//admin/v1/status", "/metrics", "/"] {
                    #expect(try await stranger.request(.GET, path).status == 401, "\(path)")
                }
                #expect(try await stranger.request(.GET, "/readyz").status == 200)
                let metrics = String(decoding: try await operators.get("/metrics"), as: UTF8.self)
                #expect(metrics.contains("roost_ring_epoch 1"))
                let token = node.dataDirectory.appending(path: NodePorts.tokenFileName).path
                let mode = try FileManager.default.attributesOfItem(atPath: token)[.posixPermissions] as? Int
                #expect(mode == 0o600)
            }
        }

        @Test func `a command finds its node by name, address or directory, and explains errors`() async throws {
            try await TestCluster.run(1) { cluster in
                let node = cluster[1]
                let port = try node.operators().address
                let token = node.dataDirectory.appending(path: NodePorts.tokenFileName).path
                for way in [
                    ["--node", "\(node.address)"], ["--data", node.dataDirectory.path],
                    ["--node", "\(port)", "--token-file", token],
                ] {
                    let status = try await runRoost(["status"] + way)
                    #expect(status.code == 0 && status.printed.contains("n1    serving"), "\(way): \(status.printed)")
                }
                let unknown = try await runRoost(["status", "--node", "n77"])
                #expect(unknown.code != 0 && unknown.printed.contains("--token-file"), "\(unknown.printed)")
                let nowhere = try await runRoost(["status", "--data", "/nowhere"])
                #expect(nowhere.code != 0 && nowhere.printed.contains("/nowhere"), "\(nowhere.printed)")
            }
        }

        @Test func `operators and health checks get answers despite a blocked log and no free files`()
            async throws
        {
            try await TestCluster.run(1, settings: ["--connections-per-address", "1000000"]) { cluster in
                let node = cluster[1]
                #expect(try await node.stop() == 0)
                let unread = Pipe()
                // A pipe holds 16 pages, so the first line blocks its writer.
                try unread.fileHandleForWriting.write(contentsOf: Data(count: 16 * Int(getpagesize())))
                try await node.launch(
                    prefix: ["prlimit", "--nofile=256"], output: .handle(unread.fileHandleForWriting))
                defer { withExtendedLifetime(unread) {} }
                try await node.ready()

                // This causes a warning on an event loop.
                try await blocking { try IdleSockets(1, to: node.peerPort, saying: "this is no peer").close() }
                let idle = try await blocking { try IdleSockets(400, to: node.address.port, saying: "") }
                defer { idle.close() }
                for _ in 1...3 {
                    #expect(try await NodeResources(node.address).request(.GET, "/readyz").status == 200)
                    #expect(try await NodeResources(node.address).request(.HEAD, "/livez").status == 200)
                    #expect(try await runRoost(["status", "--data", node.dataDirectory.path]).code == 0)
                }
                #expect(try await node.stop() == 0)
            }
        }

    }
}

/// Connections that stay open and send nothing more.
struct IdleSockets {
    private var descriptors: [Int32] = []

    init(_ count: Int, to port: Int, saying text: String) throws {
        let bytes = Array(text.utf8)
        for _ in 0..<count {
            let descriptor = try SourcedRequest.open(from: "127.0.0.1", to: port)
            descriptors.append(descriptor)
            if !bytes.isEmpty { write(descriptor, bytes, bytes.count) }
        }
    }

    func close() {
        for descriptor in descriptors { Glibc.close(descriptor) }
    }
}
