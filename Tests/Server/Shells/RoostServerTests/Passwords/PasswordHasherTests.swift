import RoostAPI
import RoostCore
import RoostServer
import RoostTransport
import Synchronization
import Testing

@Suite("Password hashes")
struct PasswordHasherTests {
    private static let clients = Atomic<UInt32>(0)

    /// A new address each time. A client that tries often waits for idle time, and a busy machine has none.
    private static var client: LimitKey { .address(IPAddress(ipv4: clients.add(1, ordering: .relaxed).newValue)) }

    private static func password(_ text: String) throws -> Password { try #require(Password(text)) }
    private static let short: Password = {
        guard let password = Password("1") else { preconditionFailure("a short password is valid") }
        return password
    }()

    @Test func `a new hash has the standard cost`() async throws {
        let hasher = PasswordHasher()
        let record = try await hasher.record(of: Self.short, for: Self.client)
        #expect(record.costLog2 == 15)
        #expect(record.blockSize == 8)
        #expect(record.parallelism == 3)
        #expect(record.hash.count == 32)
        try await hasher.stop()
    }

    @Test func `hashes match only their own password, and have different salts`() async throws {
        let hasher = PasswordHasher(cost: 8)
        let password = try Self.password("correct horse")
        let record = try await hasher.record(of: password, for: Self.client)
        #expect(try await hasher.matches(password, record, for: Self.client))
        #expect(try await !hasher.matches(Self.password("correct horsf"), record, for: Self.client))
        #expect(try await !hasher.matches(Self.password(""), record, for: Self.client))
        let other = try await hasher.record(of: password, for: Self.client)
        #expect(other.salt != record.salt)
        #expect(other.hash != record.hash)
        try await hasher.stop()
    }

    @Test(arguments: [4, 16]) func `a hash of any cost works on a node with another cost`(cost: Int) async throws {
        let hasher = PasswordHasher(cost: cost)
        let other = PasswordHasher()
        let record = try await hasher.record(of: Self.short, for: Self.client)
        #expect(record.costLog2 == UInt8(cost))
        #expect(try await other.matches(Self.short, record, for: Self.client))
        #expect(try await !other.matches(Self.password("2"), record, for: Self.client))
        try await hasher.stop()
        try await other.stop()
    }

    @Test func `hashes match the third vector of RFC 7914 section 12`() async throws {
        let hasher = PasswordHasher()
        let expected =
            "7023bdcb3afd7348461c06cd81fd38ebfda8fbba904f8e3ea9b543f6545da1f2"
        let record = PasswordRecord(
            costLog2: 14, blockSize: 8, parallelism: 1, salt: Array("SodiumChloride".utf8), hash: bytes(of: expected))
        #expect(try await hasher.matches(Self.password("pleaseletmein"), record, for: Self.client))
        try await hasher.stop()
    }

    @Test func `the hasher refuses excessive parameters`() async throws {
        let hasher = PasswordHasher()
        let absurd = PasswordRecord(costLog2: 30, blockSize: 64, parallelism: 64, salt: [1], hash: [1])
        await #expect(throws: PasswordServiceError.failed) {
            try await hasher.matches(Self.short, absurd, for: Self.client)
        }
        for cost in [0, 63, 64, 255] as [UInt8] {
            let odd = PasswordRecord(costLog2: cost, blockSize: 8, parallelism: 1, salt: [1], hash: [1])
            await #expect(throws: PasswordServiceError.failed) {
                try await hasher.matches(Self.short, odd, for: Self.client)
            }
        }
        try await hasher.stop()
    }

    private func bytes(of hexadecimal: String) -> [UInt8] {
        let digits = hexadecimal.utf8.compactMap { hexadecimalValue(of: $0) }
        return stride(from: 0, to: digits.count, by: 2).map { digits[$0] << 4 | digits[$0 + 1] }
    }

    @Test func `password hashes grow with the cores as far as the memory allows`() {
        func hashes(mebibytes: Int, cost: Int) -> [Int] {
            [1, 2, 4, 16, 64].map { PasswordHasher.atOnce(cores: $0, memoryBytes: mebibytes << 20, cost: cost) }
        }
        #expect(hashes(mebibytes: 65_536, cost: 15) == [1, 1, 2, 8, 32])
        #expect(hashes(mebibytes: 4096, cost: 4) == [1, 1, 2, 8, 8])
        #expect(hashes(mebibytes: 4096, cost: 16) == [1, 1, 2, 4, 4])
        #expect(hashes(mebibytes: 256, cost: 15) == [1, 1, 2, 2, 2])
    }
}
