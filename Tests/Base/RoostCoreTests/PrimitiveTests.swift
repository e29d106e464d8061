import RoostCore
import Testing

/// Tests the cryptographic primitives. `Tests/cryptokit` runs this suite against the backend for Apple's systems too.
@Suite struct PrimitiveTests {
    private func bytes(_ text: String) -> [UInt8] {
        let digits = text.utf8.compactMap(hexadecimalValue)
        return stride(from: 0, to: digits.count, by: 2).map { digits[$0] << 4 | digits[$0 + 1] }
    }

    private func flipped(_ bytes: [UInt8], at index: Int) -> [UInt8] {
        var bytes = bytes
        bytes[index] ^= 1
        return bytes
    }

    @Test(arguments: [
        ("", 1, "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"),
        ("abc", 1, "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"),
        (
            "abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq", 1,
            "248d6a61d20638b8e5c026930c3e6039a33ce45964ff2167f6ecedd419db06c1"
        ),
        ("a", 1_000_000, "cdc76e5c9914fb9281a1c7e284d73e67f1809a48a497200e046d39ccc7112cd0"),
    ])
    func `SHA-256 matches the values of FIPS 180`(piece: String, count: Int, digest: String) {
        let (text, expected) = (String(repeating: piece, count: count), bytes(digest))
        #expect(SHA256.hash64(of: text) == expected[..<8].reduce(0) { $0 << 8 | UInt64($1) })
        #expect(SHA256.hash(Array(text.utf8)) == expected)
        #expect(SHA256.hash(AnyCollection(text.utf8)) == expected)
    }

    @Test func `the short hash is the start of the long one`() {
        #expect(SHA256.hash64(Array("abc".utf8)) == 0xBA78_16BF_8F01_CFEA)
    }

    @Test func `a hasher continues after a digest, and its copy continues on its own`() {
        var hasher = SHA256.Hasher()
        hasher.update(UnsafeRawBufferPointer(start: nil, count: 0))
        #expect(hasher.digest() == SHA256.hash([]))
        [UInt8](0..<100).withUnsafeBytes { hasher.update($0) }
        var copy = hasher
        [UInt8](100..<200).withUnsafeBytes { copy.update($0) }
        #expect(hasher.digest() == SHA256.hash(0..<100))
        #expect(copy.digest() == SHA256.hash(0..<200))
    }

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

    @Test func `HKDF derives up to 8,160 bytes, and a shorter result is the start of a longer one`() {
        let longest = HKDF.derive(from: [1], salt: [2], info: [3], count: 8160)
        #expect(longest.count == 8160)
        #expect(HKDF.derive(from: [1], salt: [2], info: [3], count: 4) == Array(longest.prefix(4)))
    }

    @Test(arguments: [
        (0, "530f8afbc74536b9a963b4f1c4cb738b"),
        (16, "cea7403d4d606b6e074ec5d3baf39d18 d0d1c8a799996bf0265b98b5d48ab919"),
    ])
    func `AES-GCM gives the results of its specification, cases 13 and 14`(count: Int, sealed: String) {
        let (key, nonce) = ([UInt8](repeating: 0, count: 32), [UInt8](repeating: 0, count: 12))
        let plain = [UInt8](repeating: 0, count: count)
        #expect(AESGCM.seal(plain, key: key, nonce: nonce) == bytes(sealed))
        #expect(AESGCM.open(bytes(sealed), key: key, nonce: nonce) == plain)
    }

    @Test func `AES-GCM refuses a change of any byte`() {
        let (key, nonce) = ([UInt8](0..<32), [UInt8](0..<12))
        let sealed = AESGCM.seal([1, 2, 3], key: key, nonce: nonce, associated: [4])
        #expect(AESGCM.open(sealed, key: key, nonce: nonce, associated: [4]) == [1, 2, 3])
        for index in sealed.indices {
            #expect(AESGCM.open(flipped(sealed, at: index), key: key, nonce: nonce, associated: [4]) == nil)
        }
        #expect(AESGCM.open(sealed, key: flipped(key, at: 31), nonce: nonce, associated: [4]) == nil)
        #expect(AESGCM.open(sealed, key: key, nonce: flipped(nonce, at: 11), associated: [4]) == nil)
        #expect(AESGCM.open(sealed, key: key, nonce: nonce, associated: [5]) == nil)
    }

    /// The key is that of RFC 8032, test 1. The RFC's messages have no label, so `openssl pkeyutl` signed this one.
    @Test func `Ed25519 accepts a signature only with its key, label and data`() {
        let key = bytes("d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a")
        let point = bytes("5dbbef83fa8eae8fde43b735024aed3db6d5b49119842281ef7ae0949503e3e3")
        let signature = point + bytes("e6ad71f3ec77aa3b1d359baed6446142cb3d69306c1b4a8dfe64956aaf552e0d")
        func isValid(_ signature: [UInt8], by key: [UInt8]) -> Bool {
            Ed25519.isSignature(signature, by: key, label: "test", "abc".utf8)
        }
        #expect(isValid(signature, by: key))
        #expect(!Ed25519.isSignature(signature, by: key, label: "test", "abd".utf8))
        #expect(!Ed25519.isSignature(signature, by: key, label: "tes", "tabc".utf8))
        for index in signature.indices { #expect(!isValid(flipped(signature, at: index), by: key)) }
        for index in key.indices { #expect(!isValid(signature, by: flipped(key, at: index))) }
        #expect(!isValid(signature + [0], by: key) && !isValid(signature.dropLast(), by: key))
        #expect(!isValid(signature, by: key + [0]) && !isValid(signature, by: []))
        // The same scalar plus the order of the group, which section 5.1.7 forbids.
        #expect(!isValid(point + bytes("d381675007dbbc93f3d19251b53e4057cb3d69306c1b4a8dfe64956aaf552e1d"), by: key))
    }
}
