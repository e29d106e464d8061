import Foundation
import RoostCore
import Testing

/// The checks of device chains and prekeys, against the vectors for clients.
@Suite struct DeviceChainTests {
    private struct Vectors: Decodable {
        struct Chain: Decodable {
            struct Step: Decodable {
                let entry: String
                let headAfter: String
                let devicesAfter: [DeviceID]
            }
            struct Refused: Decodable {
                let what: String
                let entry: String
                let reason: String
            }
            let user: String
            let identity: String
            let steps: [Step]
            let next: String?
            let refused: [Refused]?
        }
        struct DevicePrekey: Decodable {
            let user: String
            let device: DeviceID
            let prekey: String
        }
        let chains: [Chain]
        let prekeys: [DevicePrekey]

        static func read() throws -> Vectors {
            var url = URL(fileURLWithPath: #filePath).resolvingSymlinksInPath()
            for _ in 0..<3 { url.deleteLastPathComponent() }
            return try JSONDecoder().decode(
                Vectors.self, from: Data(contentsOf: url.appending(path: "Vectors/encryption.json")))
        }
    }

    private func bytes(_ hex: String) throws -> [UInt8] {
        let digits = Array(hex.utf8)
        return try stride(from: 0, to: digits.count, by: 2).map { place in
            try #require(UInt8(String(decoding: digits[place..<place + 2], as: UTF8.self), radix: 16))
        }
    }

    private func keys(_ chain: Vectors.Chain) throws -> PublishedKeys {
        let user = try #require(UserName(chain.user))
        let entries = try chain.steps.map { try #require(ChainEntry(try bytes($0.entry))) }
        var keys = try PublishedKeys(of: user, first: try #require(entries.first))
        for entry in entries.dropFirst() { try keys.append(entry) }
        return keys
    }

    @Test func `each entry of a good chain is accepted, and changes the list of devices`() throws {
        for chain in try Vectors.read().chains {
            let user = try #require(UserName(chain.user))
            var keys: PublishedKeys?
            for step in chain.steps {
                let entry = try #require(ChainEntry(try bytes(step.entry)))
                let before = keys
                if keys == nil {
                    keys = try PublishedKeys(of: user, first: entry)
                } else {
                    try keys?.append(entry)
                }
                let signer = try #require((before ?? keys)?.device(entry.signer))
                #expect(entry.isSigned(by: signer.signingKey))
                #expect(try entry.hash == bytes(step.headAfter))
                #expect(keys?.devices.map(\.id) == step.devicesAfter)
                #expect(try keys?.identity == bytes(chain.identity))
            }
            let encoded = try #require(keys).encode()
            #expect(try PublishedKeys(decoding: encoded) == keys)
            for length in 1..<encoded.count {
                #expect(throws: ByteReaderError.self) { try PublishedKeys(decoding: Array(encoded[..<length])) }
            }
        }
    }

    @Test func `an entry that clients refuse is refused`() throws {
        let chain = try #require(try Vectors.read().chains.first { $0.refused != nil })
        let keys = try keys(chain)
        for refused in try #require(chain.refused) {
            guard let entry = ChainEntry(try bytes(refused.entry)) else { continue }
            if refused.reason == "signature" {
                let signer = try #require(keys.device(entry.signer))
                #expect(!entry.isSigned(by: signer.signingKey), "\(refused.what)")
            } else {
                var changed = keys
                #expect(throws: KeyRefusal.self, "\(refused.what)") { try changed.append(entry) }
                #expect(changed == keys)
            }
        }
        var longer = keys
        let next = try bytes(try #require(chain.next))
        try longer.append(try #require(ChainEntry(next)))
        #expect(longer.length == keys.length + 1)
    }

    @Test func `a prekey belongs to one device of one user`() throws {
        let vectors = try Vectors.read()
        let chain = try #require(vectors.chains.first { $0.refused != nil })
        let keys = try keys(chain)
        let (user, other) = (try #require(UserName(chain.user)), try #require(UserName("eve")))
        var count = 0
        for vector in vectors.prekeys where vector.user == chain.user {
            guard let device = keys.device(vector.device) else { continue }
            let prekey = try #require(Prekey(try bytes(vector.prekey)))
            #expect(prekey.isSigned(by: device.signingKey, of: device.id, user))
            #expect(!prekey.isSigned(by: device.signingKey, of: DeviceID(device.id.rawValue + 1), user))
            #expect(!prekey.isSigned(by: device.signingKey, of: device.id, other))
            var changed = prekey.bytes
            changed[100] ^= 1
            #expect(Prekey(changed)?.isSigned(by: device.signingKey, of: device.id, user) == false)
            count += 1
        }
        #expect(count == 2)
    }
}
