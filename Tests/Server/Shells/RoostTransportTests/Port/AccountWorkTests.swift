import NIOCore
import NIOEmbedded
import RoostCore
import RoostTransport
import Testing

/// All clients have one address. No timer fires, so spare capacity that is used up does not return.
@Suite("Who pays for an HTTP request")
struct AccountWorkTests {
    private let port: EmbeddedPort

    init() {
        var configuration = ClientPortConfiguration.patient
        configuration.work = Rate(burst: 1000, interval: .seconds(10))
        port = EmbeddedPort(configuration)
    }

    /// Sends a request, and then does what a resource does if the token is valid. Returns who had to wait.
    private func ask(_ name: String, isValid: Bool = true, on open: EmbeddedChannel? = nil) throws -> [String] {
        let before = port.log.seen.events.count
        let channel = try open ?? port.connect()
        try channel.answer(to: "POST /v1/groups HTTP/1.1\r\nAuthorization: Bearer \(name)\r\n\r\n".utf8)
        let waits = port.log.seen.events.count > before ? ["address"] : []
        let work = AccountWork(of: try #require(UserName(name)), client: IPAddress(of: nil))
        if isValid { channel.triggerUserOutboundEvent(work, promise: nil) }
        return waits + (work.hasWaited ? ["account"] : [])
    }

    @Test func `many accounts do not use up their address`() throws {
        for number in 0..<300 { try #require(try ask("user-\(number)") == []) }
    }

    @Test func `a busy account waits, and its neighbours do not`() throws {
        #expect(try (0..<300).contains { _ in try ask("eve") == ["account"] })
        #expect(try ask("ada") == [])
        #expect(try ask("stranger", isValid: false) == [])
    }

    @Test func `false tokens use up their address, and a known token does not wait for it`() throws {
        let (first, second) = (try port.connect(), try port.connect())
        #expect(try ask("ada") == [])
        #expect(try (0..<300).contains { try ask("false-\($0)", isValid: false) == ["address"] })
        #expect(try ask("ada", on: first) == [])
        #expect(try ask("unknown", isValid: false, on: second) == ["address"])
    }

    @Test func `an ended token soon waits with its address`() throws {
        let open = try (0..<30).map { _ in try port.connect() }
        #expect(try ask("ada") == [])
        #expect(try (0..<300).contains { _ in try ask("eve", isValid: false) == ["address"] })
        #expect(try open.filter { try ask("ada", isValid: false, on: $0) == [] }.count == 16)
    }
}
