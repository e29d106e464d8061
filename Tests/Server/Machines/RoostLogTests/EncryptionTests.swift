import RoostCore
import RoostLog
import RoostServerCore
import Testing

/// Encrypted segments. `DamageTests` covers their damage.
@Suite struct EncryptionTests {
    private let id = SegmentFixture.keyring.active.id

    @Test func `a segment from an independent implementation is read`() throws {
        // Written with the crypto module of Node.js.
        let digits = """
            524f4f53544c4f470100000003000000050000000000000006000000000000000700000000000000080000000000000001000000
            00000000f17ece1d44c6f70d52424c4b010200002800000008000000050000000000000001000000000000000100000040000000
            94ef412f533ec243f17ece1d22222222222222222222222208b8c073ce86c4eb6f24a5d329d2e04ddf8321bccd936d9a
            """.utf8.compactMap(hexadecimalValue)
        let bytes = stride(from: 0, to: digits.count, by: 2).map { digits[$0] << 4 | digits[$0 + 1] }
        let keyring = try Keyring(decoding: Array(repeating: UInt8(ascii: "1"), count: 64))
        let found = try SegmentFixture.scan(bytes, of: SegmentName(number: 3, tag: 5), isLast: true, keyring: keyring)
        #expect(Array(found.records.values) == [LogRecord(slot: Slot(7), kind: 1, head: [9], body: Array("hi".utf8))])
    }

    @Test func `records, indexes and the footer are encrypted, each with its own nonce`() throws {
        let fixture = SegmentFixture(seed: 1, bytesMin: 4_000, isSealed: true, isEncrypted: true)
        let (scan, found) = try SegmentFixture.scan(fixture.bytes, of: fixture.name, isLast: false)
        #expect(scan.isSealed && scan.corruptions.isEmpty && scan.header?.key == id)
        #expect(fixture.records.allSatisfy { found[$0.location] == $0.record })
        #expect(!fixture.bytes.contains("recipient".utf8))
        #expect(SegmentFixture(seed: 1, bytesMin: 4_000, isSealed: true).bytes.contains("recipient".utf8))

        let headers = try headers(of: fixture).dropLast()
        #expect(Set(headers.map(\.type)) == [.records, .index, .footer])
        #expect(Set(headers.map(\.encoding)) == [.encryptedRaw, .encryptedLZ4])
        let nonces = headers.map { fixture.bytes.dropFirst($0.offset + LogFormat.blockHeaderBytes + 4).prefix(12) }
        #expect(Set(nonces).count == headers.count)
    }

    @Test(arguments: [false, true]) func `a missing key is named, and is not damage`(isHeaderDamaged: Bool) {
        var fixture = SegmentFixture(seed: 2, bytesMin: 2_000, isSealed: false, isEncrypted: true)
        if isHeaderDamaged { fixture.bytes.replaceSubrange(..<120, with: repeatElement(0, count: 120)) }
        var random = SeededRandom(seed: 2)
        for keyring in [nil, Keyring(.random(using: &random))] {
            #expect(throws: LogError.keyMissing(id)) {
                try SegmentFixture.scan(fixture.bytes, of: fixture.name, isLast: true, keyring: keyring)
            }
        }
    }

    @Test func `a key that decrypts no intact block is wrong`() throws {
        var fixture = SegmentFixture(seed: 3, bytesMin: 2_000, isSealed: false, isEncrypted: true)
        for header in try headers(of: fixture) { alter(header.end - 1, of: header, in: &fixture.bytes) }
        #expect(throws: LogError.keyWrong(id)) {
            try SegmentFixture.scan(fixture.bytes, of: fixture.name, isLast: true)
        }
    }

    /// Alters the sequence number, the key id, the nonce and the ciphertext.
    @Test(arguments: [24, 48, 52, 64])
    func `an altered block is damage if the key decrypts others`(place: Int) throws {
        var fixture = SegmentFixture(seed: 4, bytesMin: 2_000, isSealed: true, isEncrypted: true)
        let first = try #require(try headers(of: fixture).first)
        alter(first.offset + place, of: first, in: &fixture.bytes)
        let scan = try SegmentFixture.scan(fixture.bytes, of: fixture.name, isLast: true).scan
        #expect(scan.corruptions.map(\.range) == [first.offset..<first.end])
    }

    @Test func `plain blocks in an encrypted segment are not read`() throws {
        let plain = SegmentFixture(seed: 5, bytesMin: 1_000, isSealed: false)
        let encrypted = SegmentFixture(seed: 5, bytesMin: 1_000, isSealed: false, isEncrypted: true)
        let bytes = encrypted.bytes[..<LogFormat.segmentHeaderBytes] + plain.bytes[LogFormat.segmentHeaderBytes...]
        #expect(try SegmentFixture.scan(Array(bytes), of: plain.name, isLast: false).records.isEmpty)
    }

    private func headers(of fixture: SegmentFixture) throws -> [BlockHeader] {
        var headers: [BlockHeader] = []
        var offset = LogFormat.segmentHeaderBytes
        while offset < fixture.bytes.count {
            let header = try fixture.bytes[offset...].withUnsafeBytes {
                try BlockHeader(decoding: $0, name: fixture.name, offset: offset)
            }
            headers.append(header)
            offset = header.end
        }
        return headers
    }

    /// Flips a bit of a block and corrects both checksums.
    private func alter(_ place: Int, of header: BlockHeader, in bytes: inout [UInt8]) {
        bytes[place] ^= 1
        let start = header.offset
        for (field, range) in [(start + 40, start + 48..<header.end), (start + 44, start..<start + 44)] {
            let checksum = CRC32C.checksum(bytes[range])
            for byte in 0..<4 { bytes[field + byte] = UInt8(truncatingIfNeeded: checksum >> UInt32(8 * byte)) }
        }
    }
}
