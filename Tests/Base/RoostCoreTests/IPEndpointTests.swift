import RoostCore
import Testing

@Suite struct IPEndpointTests {
    @Test(arguments: ["192.0.2.1:7401", "[2001:db8::1]:7401", "[::1]:65535"])
    func `an endpoint parses its own description`(text: String) {
        #expect(IPEndpoint(text)?.description == text)
    }

    @Test(arguments: [
        "", ":", "192.0.2.1", "192.0.2.1:0", "192.0.2.1:65536", "::1:7401", "[192.0.2.1]:7401", "[::1]", "[::1]7401",
        "n1:7401", "[fe80::1%eth0]:1", "192.0.2.1%3:1",
    ])
    func `an invalid endpoint is refused`(text: String) {
        #expect(IPEndpoint(text) == nil)
    }
}
