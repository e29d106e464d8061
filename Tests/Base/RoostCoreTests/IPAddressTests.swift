import RoostCore
import Testing

@Suite struct IPAddressTests {
    private func address(_ text: String) -> IPAddress? { IPAddress(text: text.utf8) }

    @Test(arguments: [
        ("203.0.113.9", "203.0.113.9"), ("0.0.0.0", "0.0.0.0"), ("2001:DB8::1", "2001:db8::1"), ("::", "::"),
        ("::1", "::1"), ("1::", "1::"), ("2001:db8:0:0:1:0:0:1", "2001:db8::1:0:0:1"),
        ("1:2:3:4:5:6:7:8", "1:2:3:4:5:6:7:8"), ("::ffff:203.0.113.9", "203.0.113.9"),
        ("64:ff9b::203.0.113.9", "203.0.113.9"), ("1:2:3:4:5:6:1.2.3.4", "1:2:3:4:5:6:102:304"),
        ("1:0:3:4:5:6:7:8", "1:0:3:4:5:6:7:8"),
    ])
    func `an address is parsed and written in the usual notation`(text: String, canonical: String) {
        #expect(address(text)?.description == canonical)
    }

    @Test(arguments: [
        "", "1.2.3", "1.2.3.4.5", "1.2.3.256", "1.2.3.04", "1.2.3.4 ", "1.2..4", "1.2.3.4:80", "[::1]", "::1%eth0",
        ":", ":::", "1:", ":1", "1::2::3", "1:2:3:4:5:6:7", "1:2:3:4:5:6:7:8:9", "1:2:3:4:5:6:7::8", "12345::", "g::",
        "1:2:3:4:5:6:7:1.2.3.4", "::1.2.3", "unknown", "1.2.3.4\u{0301}", String(repeating: "1:", count: 40),
    ])
    func `an invalid address is refused`(text: String) {
        #expect(address(text) == nil)
    }

    @Test func `an address from bytes equals that from text`() {
        #expect(IPAddress(bytes: [203, 0, 113, 9]) == address("203.0.113.9"))
        #expect(
            IPAddress(bytes: [0x20, 1, 0xD, 0xB8] + [UInt8](repeating: 0, count: 11) + [7])
                == address("2001:db8::7"))
        #expect(IPAddress(bytes: [1, 2, 3]) == nil)
    }

    @Test func `limits count an IPv4 address and an IPv6 /64 network as one`() {
        #expect(address("203.0.113.9")?.limitKey != address("203.0.113.10")?.limitKey)
        #expect(address("2001:db8:1:2::1")?.limitKey == address("2001:db8:1:2:ffff::9")?.limitKey)
        #expect(address("2001:db8:1:2::1")?.limitKey != address("2001:db8:1:3::1")?.limitKey)
    }

    @Test func `loopback addresses are recognized`() {
        for own in ["127.0.0.1", "127.8.9.10", "::1", "::ffff:127.0.0.1"] {
            #expect(address(own)?.isLoopback == true, "\(own)")
        }
        for other in ["128.0.0.1", "::2", "::", "10.0.0.1", "1::1"] {
            #expect(address(other)?.isLoopback == false, "\(other)")
        }
    }

    @Test(arguments: [
        ("10.0.0.0/8", "10.255.0.1", "11.0.0.1"), ("10.0.0.7", "10.0.0.7", "10.0.0.6"),
        ("fd00::/8", "fdff::1", "fe00::1"), ("2001:db8::/65", "2001:db8::7fff:0:0:1", "2001:db8::8000:0:0:1"),
        ("0.0.0.0/0", "255.1.2.3", "2001:db8::1"), ("::1", "::1", "::2"), ("10.1.2.3/31", "10.1.2.2", "10.1.2.4"),
    ])
    func `a network contains exactly the addresses with its prefix`(range: String, inside: String, outside: String)
        throws
    {
        let range = try #require(AddressRange(range))
        #expect(range.contains(try #require(address(inside))))
        #expect(!range.contains(try #require(address(outside))))
    }

    @Test(arguments: ["10.0.0.0/33", "10.0.0.0/", "/8", "10.0.0.0/8/8", "10.0.0.0/+8", "::/129", "proxy.example", ""])
    func `an invalid network is refused`(text: String) {
        #expect(AddressRange(text) == nil)
    }
}
