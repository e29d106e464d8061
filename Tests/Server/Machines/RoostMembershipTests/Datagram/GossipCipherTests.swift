import RoostCore
import RoostMembership
import Testing

@Suite struct GossipCipherTests {
    private let old: MasterKey
    private let new: MasterKey
    private let text = Array("n1 is alive at 10.0.0.1".utf8)
    private var sender = GossipCipher(sender: UniqueID(high: 1, low: 1))
    private var receiver = GossipCipher(sender: UniqueID(high: 2, low: 2))

    init() {
        var random = SeededRandom(seed: 7)
        old = .random(using: &random)
        new = .random(using: &random)
    }

    private mutating func seal() -> [UInt8] { sender.seal(text, with: Keyring(old)) }

    /// Opens datagrams in turn. `nil` stands for one that is accepted.
    private mutating func refusals(_ datagrams: [[UInt8]], with keyring: Keyring? = nil) -> [GossipCipher.Refusal?] {
        var results: [GossipCipher.Refusal?] = []
        for bytes in datagrams {
            do {
                let plain = try receiver.open(bytes, with: keyring ?? Keyring(old))
                #expect(plain == text)
                results.append(nil)
            } catch {
                results.append(error)
            }
        }
        return results
    }

    @Test mutating func `no two datagrams share a key and a nonce`() {
        let datagrams = [seal(), seal(), receiver.seal(text, with: Keyring(old))]
        let ciphertexts = datagrams.map { Array($0.dropLast(AESGCM.tagBytes).suffix(text.count)) }
        #expect(Set(ciphertexts + [text]).count == 4)
    }

    @Test mutating func `the longest datagram fits into an Ethernet frame with IPv6`() {
        let sealed = sender.seal(Array(repeating: 0, count: Limits.gossipDatagramBytesMax), with: Keyring(old))
        #expect(sealed.count <= 1500 - 40 - 8)
    }

    @Test mutating func `changed and truncated datagrams are refused, and do not move the window`() {
        let sealed = seal()
        for index in sealed.indices {
            var changed = sealed
            changed[index] ^= 0x80
            let results = refusals([changed, Array(sealed[..<index])])
            #expect(!results.contains(nil), "byte \(index)")
        }
        let results = refusals([sealed, text])
        #expect(results == [nil, .notSealed])
    }

    @Test mutating func `each datagram is accepted once, also late, within a window of 1,024`() {
        var all: [[UInt8]] = []
        for _ in 0...3000 { all.append(seal()) }
        let near = refusals([5, 3, 5, 3, 4].map { all[$0] })
        #expect(near == [nil, nil, .replayed, .replayed, nil])
        // 1,029 has the same bit as 5.
        let far = refusals([1030, 1029, 7, 2, 3000, 1030].map { all[$0] })
        #expect(far == [nil, nil, nil, .replayed, nil, .replayed])
    }

    @Test mutating func `both keys are accepted during a replacement, and only the new one afterwards`() throws {
        let during = try [seal(), sender.seal(text, with: Keyring([new, old])), seal()]
        let accepted = try refusals(during + [during[1]], with: Keyring([old, new]))
        #expect(accepted == [nil, nil, nil, .replayed])
        let later = try [seal(), sender.seal(text, with: Keyring([new, old]))]
        let results = refusals(later, with: Keyring(new))
        #expect(results == [.unknownKey(old.id), nil])
    }

    @Test mutating func `beyond the limit, the sender that has been silent longest is forgotten`() {
        var all: [[UInt8]] = []
        for number in 0...GossipCipher.sendersMax {
            sender = GossipCipher(sender: UniqueID(high: 3, low: UInt64(number)))
            all.append(seal())
        }
        let results = refusals(all + [all[1], all[0]])
        #expect(results.suffix(2) == [.replayed, nil])
    }
}
