import RoostCore
import Testing

@Suite struct SecretTests {
    private let first = String(repeating: "0b", count: 32)
    private let second = String(repeating: "C4", count: 32)

    private func bytes(_ text: String) -> [UInt8] {
        let digits = text.utf8.compactMap(hexadecimalValue)
        return stride(from: 0, to: digits.count, by: 2).map { digits[$0] << 4 | digits[$0 + 1] }
    }

    private func keyring(_ text: String) throws -> Keyring { try Keyring(decoding: Array(text.utf8)) }

    @Test func `HKDF gives the results of RFC 5869, cases 1 and 3`() {
        let secret = [UInt8](repeating: 0x0B, count: 22)
        #expect(
            HKDF.derive(from: secret, salt: Array(0...0x0C), info: Array(0xF0...0xF9), count: 42)
                == bytes("3cb25f25faacd57a90434f64d0362f2a2d2d0a90cf1a5a4c5db02d56ecc4c5bf34007208d5b887185865"))
        #expect(
            HKDF.derive(from: secret, salt: [], info: [], count: 42)
                == bytes("8da4e775a563c18f715f802a063c5a31b8a11f5c5ee1879ec3454e5f3c738d2d9d201395faa4b61a96c8"))
    }

    @Test func `AES-GCM gives the result of its specification, case 16`() {
        let key = bytes("feffe9928665731c6d6a8f9467308308feffe9928665731c6d6a8f9467308308")
        let nonce = bytes("cafebabefacedbaddecaf888")
        let associated = bytes("feedfacedeadbeeffeedfacedeadbeefabaddad2")
        let plain = bytes(
            """
            d9313225f88406e5a55909c5aff5269a86a7a9531534f7da2e4c303d8a318a72
            1c3c0c95956809532fcf0e2449a6b525b16aedf5aa0de657ba637b39
            """)
        let sealed = bytes(
            """
            522dc1f099567d07f47f37a32a84427d643a8cdcbfe5c0c97598a2bd2555d1aa
            8cb08e48590dbb3da7b08b1056828838c5f61e6393ba7a0abcc9f662 76fc6ece0f4e1768cddf8853bb2d551b
            """)
        #expect(AESGCM.seal(plain, key: key, nonce: nonce, associated: associated) == sealed)
        #expect(AESGCM.open(sealed, key: key, nonce: nonce, associated: associated) == plain)
        #expect(AESGCM.open(sealed, key: key, nonce: nonce) == nil)
        #expect(AESGCM.open(Array(sealed.prefix(15)), key: key, nonce: nonce) == nil)
    }

    @Test func `a key file may have comments, empty lines and the line ends of Windows`() throws {
        let keys = try keyring("# ours\r\n\r\n \(first)\r\n\(second) # next")
        #expect(try keys.keys == [keyring(first).active, keyring(second).active])
        #expect(try Keyring(decoding: keys.encode()) == keys)
    }

    @Test func `a wrong key file is refused with the reason`() throws {
        let id = try keyring(first).active.id
        let four = (1...4).map { String(repeating: "\($0)", count: 64) }.joined(separator: "\n")
        #expect(throws: Keyring.Fault.empty) { try keyring("# nothing\n") }
        #expect(throws: Keyring.Fault.malformed(line: 2)) { try keyring("\(first)\n\(second.dropLast())") }
        #expect(throws: Keyring.Fault.malformed(line: 1)) { try keyring("\(first)x") }
        #expect(throws: Keyring.Fault.duplicate(id)) { try keyring("\(first)\n\(first)") }
        #expect(throws: Keyring.Fault.tooMany) { try keyring(four) }
    }

    @Test func `printing a key shows only its id`() throws {
        let keys = try keyring(second)
        var text = "\(keys) \(String(reflecting: keys))"
        dump(keys, to: &text)
        #expect(text.contains("\(keys.active.id)"))
        #expect(!text.contains("c4c4") && !text.contains("196, 196") && !text.contains("- 196\n"))
    }
}
