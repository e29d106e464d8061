import RoostCore
import Testing

@Suite struct TrustedProxiesTests {
    private let proxies = TrustedProxies(["10.0.0.0/8", "fd00::1"].compactMap { AddressRange($0) })

    private func client(behind peer: String, _ values: String...) throws -> String {
        proxies.client(behind: try #require(IPAddress(peer)), forwardedFor: values).description
    }

    @Test func `the header of an untrusted client is ignored`() throws {
        #expect(try client(behind: "203.0.113.9", "198.51.100.1") == "203.0.113.9")
    }

    @Test func `the client is the last hop that is not a trusted proxy, whatever it sent itself`() throws {
        #expect(try client(behind: "10.0.0.1", "203.0.113.9") == "203.0.113.9")
        #expect(try client(behind: "10.0.0.1", "1.1.1.1, 203.0.113.9 ,10.0.0.2") == "203.0.113.9")
        #expect(try client(behind: "10.0.0.1", "1.1.1.1", "203.0.113.9") == "203.0.113.9")
        #expect(try client(behind: "fd00::1", "2001:db8::7") == "2001:db8::7")
    }

    @Test func `the ports and brackets that some proxies add are accepted`() throws {
        #expect(try client(behind: "10.0.0.1", "203.0.113.9:4711") == "203.0.113.9")
        #expect(try client(behind: "10.0.0.1", "[2001:db8::7]:4711") == "2001:db8::7")
    }

    @Test func `a proxy that does not report its client counts as the client`() throws {
        #expect(try client(behind: "10.0.0.1") == "10.0.0.1")
        #expect(try client(behind: "10.0.0.1", "203.0.113.9, unknown") == "10.0.0.1")
        #expect(try client(behind: "10.0.0.1", "") == "10.0.0.1")
    }
}
