import Dispatch
import NIOCore
import NIOPosix
import RoostCore
import RoostTransport
import Synchronization
import Testing

@Suite struct PeerNamesTests {
    /// A name server with answers that a test can change.
    private final class Server: Sendable {
        private let state = Mutex<(answers: [String], questions: Int)>(([], 0))

        var questions: Int { state.withLock { $0.questions } }

        func set(_ answers: [String]) { state.withLock { $0.answers = answers } }

        func ask(_ port: Int) -> [IPEndpoint] {
            state.withLock { state in
                state.questions += 1
                return state.answers.compactMap { IPEndpoint("\($0):\(port)") }
            }
        }
    }

    private let server = Server()
    private let names: PeerNames

    init() {
        names = PeerNames { [server] _, port in server.ask(port) }
    }

    private func endpoints(of address: String, after age: TimeAmount = .zero) async throws -> [String] {
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        return try await names.endpoints(of: address, refreshedAfter: age, on: loop).get().map(\.description)
    }

    /// Asks until the answer changes, because a lookup in the background takes a moment.
    private func changed(from old: [String], _ address: String) async throws -> [String] {
        _ = try await eventually { try await endpoints(of: address) != old }
        return try await endpoints(of: address)
    }

    @Test func `an IP address needs no lookup`() async throws {
        #expect(try await endpoints(of: "192.0.2.1:7401") == ["192.0.2.1:7401"])
        #expect(try await endpoints(of: "[2001:db8::1]:7401") == ["[2001:db8::1]:7401"])
        #expect(try await endpoints(of: "no address") == [])
        #expect(server.questions == 0)
    }

    @Test func `a silent name server does not block the event loop`() async throws {
        let loopHasRun = DispatchSemaphore(value: 0)
        let endpoint = try #require(IPEndpoint("192.0.2.1:7401"))
        let names = PeerNames { _, _ in loopHasRun.wait(timeout: .now() + 60) == .success ? [endpoint] : [] }
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        let found = loop.flatSubmit {
            loop.scheduleTask(in: .milliseconds(20)) { loopHasRun.signal() }
            return names.endpoints(of: "silent.example:7401", refreshedAfter: .zero, on: loop)
        }
        #expect(try await found.get() == [endpoint])
    }

    @Test func `a name is looked up once while the answer is fresh`() async throws {
        server.set(["192.0.2.1", "[2001:db8::1]"])
        for _ in 0..<3 {
            #expect(
                try await endpoints(of: "n1:7401", after: .hours(1)) == ["192.0.2.1:7401", "[2001:db8::1]:7401"])
        }
        #expect(server.questions == 1)
    }

    @Test func `a changed address is used, and a failed lookup keeps the old one`() async throws {
        server.set(["192.0.2.1"])
        #expect(try await endpoints(of: "n1:7401") == ["192.0.2.1:7401"])
        server.set(["192.0.2.2"])
        #expect(try await changed(from: ["192.0.2.1:7401"], "n1:7401") == ["192.0.2.2:7401"])
        server.set([])
        let before = server.questions
        while server.questions < before + 3 {
            #expect(try await endpoints(of: "n1:7401") == ["192.0.2.2:7401"])
        }
    }

    @Test func `a name that was not found is looked up again`() async throws {
        #expect(try await endpoints(of: "n1:7401", after: .hours(1)) == [])
        server.set(["192.0.2.1"])
        #expect(try await endpoints(of: "n1:7401", after: .hours(1)) == ["192.0.2.1:7401"])
    }

    @Test(arguments: ["192.0.2.1:7401", "[2001:db8::1]:7401"])
    func `an endpoint survives conversion to a socket address and back`(text: String) throws {
        let endpoint = try #require(IPEndpoint(text))
        #expect(IPEndpoint(SocketAddress(endpoint)) == endpoint)
        #expect(IPEndpoint(SocketAddress(endpoint, isIPv6: true)) == endpoint)
    }

    @Test func `the system's resolver finds this machine`() async throws {
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        let found = try await PeerNames.system.endpoints(of: "localhost:7401", refreshedAfter: .zero, on: loop).get()
        #expect(!found.isEmpty && found.allSatisfy { $0.address.isLoopback && $0.port == 7401 })
    }

    @Test(arguments: ["nowhere", "host:", "host:0", "host:+80", "host:65536", ":7401", "::1:7401", "[]:7401"])
    func `an address without a definite port is refused`(text: String) {
        #expect(HostPort.split(text) == nil)
    }
}
