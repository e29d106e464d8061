import Foundation
import NIOHTTP1
import RoostConnection
import RoostDevice
import RoostFrameCodec
import RoostNemesis
import RoostPrograms
import Testing

extension ClusterProcessTests {
    /// Real traffic through haproxy and nginx, with the configurations in `cluster/proxy`.
    @Suite(.serialized) struct BehindAProxy {
        private static let settings = ["--trusted-proxies", "127.0.0.1", "--logins-per-minute", "1"]

        @Test(.needs("haproxy"))
        func `a conversation through haproxy survives the death of a node and the removal of another`() async throws {
            try await talk(through: .haproxy)
        }

        @Test(.needs("nginx"))
        func `a conversation through nginx survives the death of a node and the removal of another`() async throws {
            try await talk(through: .nginx)
        }

        private func talk(through kind: ProxyProcess.Kind) async throws {
            try await TestCluster.run(3, settings: Self.settings) { cluster in
                let proxy = try await ProxyProcess(kind, before: cluster)
                do {
                    try await wait(for: "\(kind) to lead to a node") {
                        await NodeResources(proxy.address).succeeds("/readyz")
                    }
                    try await opensThePage(proxy.address)
                    try await talk(cluster, proxy.address)
                    try await tellsClientsApart(cluster, proxy.address)
                } catch {
                    print(try String(contentsOf: cluster.directory.appending(path: "\(kind).log"), encoding: .utf8))
                    try await proxy.end()
                    throw error
                }
                try await proxy.end()
            }
        }

        private func talk(_ cluster: TestCluster, _ proxy: NodeAddress) async throws {
            let alice = cluster.client(try await cluster.register("alice"), through: proxy)
            let bob = cluster.client(try await cluster.register("bob"), through: proxy, encoding: .json)
            try await alice.connect()
            try await bob.connect()
            await alice.startCounting(to: bob)
            try await bob.hear(20)
            let dying = try #require(cluster.nodes.first { $0.name == "n2" })
            try await dying.kill()
            try await bob.hear(await bob.received.count + 50)
            try await dying.start()
            try await cluster.ready([dying])

            let remove = try await cluster.roost(["remove", "n3", "--yes"])
            try #require(remove.code == 0, "\(remove.printed)")
            try #require(try await cluster[3].ended() == 0)
            try await bob.hear(await bob.received.count + 50)

            let texts = await alice.stopCounting()
            try await alice.all(.delivered)
            try #require(await bob.received == texts)
            await alice.disconnect()
            await bob.disconnect()
        }

        /// The browser client arrives compressed, and browsers can still ask whether a file has changed.
        private func opensThePage(_ proxy: NodeAddress) async throws {
            let resources = NodeResources(proxy)
            let module = "/screens/home/home.js"
            let plain = try await resources.request(.GET, module)
            let packed = try await resources.request(.GET, module, headers: ["Accept-Encoding": "gzip"])
            #expect(packed.headers["Content-Encoding"] == ["gzip"] && packed.body.count < plain.body.count * 2 / 3)
            let tag = try #require(packed.headers.first(name: "ETag"))
            let known = try await resources.request(.GET, module, headers: ["If-None-Match": tag])
            #expect(known.status == 304 && known.body.isEmpty)
        }

        /// The limit of wrong passwords applies to each client's own address: a client that has used it up locks out
        /// nobody else.
        private func tellsClientsApart(_ cluster: TestCluster, _ proxy: NodeAddress) async throws {
            let body = #"{"name":"nobody","password":"wrong horse"}"#
            let request =
                "POST /v1/sessions HTTP/1.1\r\nHost: roost\r\nConnection: close\r\nContent-Type: application/json\r\n"
                + "X-Forwarded-For: 203.0.113.77\r\nContent-Length: \(body.utf8.count)\r\n\r\n\(body)"
            // There are two attempts on each of two nodes. A client cannot get more with false headers.
            var statuses: [Int] = []
            for _ in 1...8 {
                statuses.append(try await SourcedRequest.status(of: request, from: "127.0.0.2", to: proxy.port))
            }
            #expect(statuses.first == 401 && statuses.last == 429, "\(statuses)")
            #expect(try await SourcedRequest.status(of: request, from: "127.0.0.3", to: proxy.port) == 401)
        }

    }
}

/// Sends one HTTP request from a chosen address of the loopback network.
enum SourcedRequest {
    struct Failed: Error {
        let call: String
        let reason: String
    }

    static func status(of request: String, from source: String, to port: Int) async throws -> Int {
        try await blocking { try blockingStatus(of: request, from: source, to: port) }
    }

    private static func blockingStatus(of request: String, from source: String, to port: Int) throws -> Int {
        let descriptor = try open(from: source, to: port)
        defer { close(descriptor) }
        var timeout = timeval(tv_sec: Int(hangSeconds), tv_usec: 0)
        setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
        let bytes = Array(request.utf8)
        try call("write", write(descriptor, bytes, bytes.count) == bytes.count ? 0 : -1)
        var answer = [UInt8](repeating: 0, count: 64)
        let count = read(descriptor, &answer, answer.count)
        let words = String(decoding: answer.prefix(max(0, count)), as: UTF8.self).split(separator: " ")
        guard words.count > 1, let status = Int(words[1]) else { throw Failed(call: "read", reason: "\(words)") }
        return status
    }

    /// A connection to a port of this machine.
    static func open(from source: String, to port: Int) throws -> Int32 {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        try call("bind", address(source, 0) { bind(descriptor, $0, $1) })
        try call("connect", address("127.0.0.1", port) { connect(descriptor, $0, $1) })
        return descriptor
    }

    private static func address(
        _ host: String, _ port: Int, _ body: (UnsafePointer<sockaddr>, socklen_t) -> Int32
    ) -> Int32 {
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = in_port_t(UInt16(port).bigEndian)
        address.sin_addr.s_addr = inet_addr(host)
        return withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                body($0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
    }

    private static func call(_ name: String, _ result: Int32) throws {
        guard result == 0 else { throw Failed(call: name, reason: String(cString: strerror(errno))) }
    }
}
