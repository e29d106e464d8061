import RoostCore
import Testing

/// Tests the checksums against the vectors of their standards and against bitwise definitions.
@Suite struct ChecksumTests {
    static let checksums: [([UInt8], UInt32)] = [
        (Array("123456789".utf8), 0xE306_9283),
        ([UInt8](repeating: 0, count: 32), 0x8A91_36AA),
        ([UInt8](repeating: 0xFF, count: 32), 0x62A8_AB43),
        (Array(0..<32), 0x46DD_794E),
        (Array((0..<32).reversed()), 0x113F_DB5C),
        ([], 0),
    ]

    @Test(arguments: checksums)
    func `CRC-32C matches the values of RFC 3720`(bytes: [UInt8], checksum: UInt32) {
        #expect(CRC32C.checksum(bytes) == checksum)
    }

    @Test(arguments: 0..<40)
    func `CRC-32C equals polynomial division at every length and alignment`(length: Int) {
        var random = SeededRandom(seed: UInt64(length))
        let bytes = (0..<length + 8).map { _ in UInt8(truncatingIfNeeded: random.next()) }
        for start in 0..<8 {
            let slice = bytes[start..<start + length]
            #expect(CRC32C.checksum(slice) == bitwiseCRC32C(slice))
            #expect(slice.withUnsafeBytes(CRC32C.checksumByTables) == bitwiseCRC32C(slice))
            #expect(CRC32C.checksum(AnyCollection(slice)) == bitwiseCRC32C(slice))
        }
    }

    @Test func `CRC-32C detects every single flipped bit`() {
        let bytes = Array("a record of the log".utf8)
        let checksum = CRC32C.checksum(bytes)
        for bit in 0..<bytes.count * 8 {
            var flipped = bytes
            flipped[bit / 8] ^= 1 << UInt8(bit % 8)
            #expect(CRC32C.checksum(flipped) != checksum)
        }
    }

    private func bitwiseCRC32C(_ bytes: some Sequence<UInt8>) -> UInt32 {
        var remainder: UInt32 = .max
        for byte in bytes {
            remainder ^= UInt32(byte)
            for _ in 0..<8 { remainder = remainder & 1 == 1 ? remainder >> 1 ^ 0x82F6_3B78 : remainder >> 1 }
        }
        return ~remainder
    }
}
