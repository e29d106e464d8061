import RoostCore
import RoostPush
import Testing

@Suite struct EndpointTests {
    @Test(arguments: [
        ["https://Push.Example/a/b?c=d@e", "https://push.example", "/a/b?c=d@e"],
        ["https://push.example:443?x", "https://push.example", "/?x"],
        ["http://[::1]:8080", "http://[::1]:8080", "/"],
    ])
    func `a URL has an origin and a path`(row: [String]) throws {
        let endpoint = try #require(Endpoint(row[0]))
        #expect([endpoint.text, endpoint.origin, endpoint.path] == row)
    }

    @Test(arguments: [
        "", "https://", "https:///a", "file:///etc/passwd", "https://user@host/", "https://a:b@host/", "https://host:/",
        "https://host:0/", "https://host:65536/", "https://host:+1/", "https://host/a b", "https://host/\r\nx:y",
        "https://host\\other/", "https://host/#a", "https://[fe80::1%25eth0]/", "https://[]/", "https://::1/",
        "https://höst/", "https://%31.0.0.1/", "https://host/" + String(repeating: "a", count: 2048),
    ])
    func `an ambiguous or dangerous URL is invalid`(text: String) {
        #expect(Endpoint(text) == nil)
    }

    @Test(arguments: [
        "0.0.0.0", "10.1.2.3", "100.100.100.200", "127.0.0.2", "168.63.129.16", "169.254.169.254", "172.31.0.1",
        "192.0.0.192", "192.168.1.1", "198.19.0.1", "224.0.0.1", "255.255.255.255", "::", "::1", "::ffff:127.0.0.1",
        "::ffff:a00:1", "::a00:1", "::ffff:0:a00:1", "64:ff9b::a9fe:a9fe", "64:ff9b:1::1", "2002:a00:1::", "2001::1",
        "fd00:ec2::254", "fe80::1", "fec0::1", "ff02::1",
    ])
    func `a private address is refused in every form`(text: String) throws {
        #expect(!AddressPolicy().allows(try #require(IPAddress(text)), usesTLS: true))
    }

    @Test(arguments: ["17.188.1.1", "172.32.0.1", "2001:4860:4802::39", "64:ff9b::808:808"])
    func `a public address is allowed only with TLS`(text: String) throws {
        let address = try #require(IPAddress(text))
        #expect(AddressPolicy().allows(address, usesTLS: true))
        #expect(!AddressPolicy().allows(address, usesTLS: false))
    }

    @Test func `an operator opens only the named networks`() throws {
        let policy = AddressPolicy(privateNetworks: [try #require(AddressRange("10.0.1.0/24"))])
        #expect(policy.allows(try #require(IPAddress("10.0.1.7")), usesTLS: false))
        #expect(!policy.allows(try #require(IPAddress("10.0.2.7")), usesTLS: true))
    }

    @Test func `only the push service's word ends a subscription`() {
        func gone(_ service: PushService) -> [Int] {
            (0..<999).filter { PushOutcome(status: $0, of: service) == .gone }
        }
        #expect(PushService.allCases.map(gone) == [[404, 410], [410], [410], []])
    }

    @Test func `stored subscriptions are read back, and damaged ones count as none`() throws {
        var list = SubscriptionList()
        #expect(list.encode().isEmpty)
        list.entries = [try .web(at: "a.example"), .apns(token: "0f"), .fcm(token: "a:b")].enumerated().map {
            SubscriptionList.Entry(device: DeviceID(UInt64($0)), tokenMark: 7, subscription: $1)
        }
        let bytes = list.encode()
        #expect(SubscriptionList(stored: bytes) == list)
        for end in bytes.indices { #expect(SubscriptionList(stored: Array(bytes[..<end])).entries.isEmpty) }
    }
}
