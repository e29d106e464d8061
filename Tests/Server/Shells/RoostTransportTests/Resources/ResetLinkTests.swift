import Foundation
import RoostAPI
import RoostCore
import RoostRegisters
import RoostServerCore
import RoostTransport
import Testing

struct ResetLinkTests {
    private struct Restored: RegisterService {
        let stored: MemoryRegisters
        let restoredAt: WallTime?
        let storesGroupSignatures = true

        func perform(_ request: RegisterRequest) async -> RegisterAnswer { await stored.perform(request) }
    }

    /// The record as release 0.7 declares it.
    private struct OldLink: ClusterRecord {
        static let kind: StoredKind = .reset

        let secretHash: Data
        let salt: Data
        var expiresAtMs: UInt64
    }

    private let registers = MemoryRegisters()

    init() async throws { try await store("reset-link") }

    private func store(_ name: String) async throws {
        let tests = (0..<5).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let sample = Array(try Data(contentsOf: tests.appending(path: "released/records/\(name)")))
        try await registers.update(OldLink.self, key: "ada") { $0 = nil }
        _ = await registers.perform(.change(OldLink.address(of: "ada"), .replace([], with: sample)))
    }

    private func works(afterRestoreAt time: WallTime?) async throws -> Bool {
        let account = Account(
            name: try #require(UserName("ada")),
            password: .init(costLog2: 15, blockSize: 8, parallelism: 3, salt: [1], hash: [2]), devices: [])
        let admission = Admission(
            registers: Restored(stored: registers, restoredAt: time), passwords: QuickPasswords(),
            limits: RequestLimits(RequestRates()))
        return try await admission.hasResetLink(account)
    }

    @Test func `the sample works until the next restore`() async throws {
        #expect(try await works(afterRestoreAt: 1_700_000_000_000))
        #expect(try await works(afterRestoreAt: 1_700_000_000_001) == false)
    }

    @Test func `the sample with the version of a home works until a move`() async throws {
        try await store("reset-link-home")
        #expect(try await works(afterRestoreAt: nil))
        let mark = HomeMark(version: 2, region: ClusterID(high: 1, low: 1), stage: .here)
        _ = await registers.perform(
            .change(try #require(Address("ada")).part(.home), .replace([], with: mark.encode())))
        #expect(try await works(afterRestoreAt: nil) == false)
    }

    @Test func `a link in the older format counts as made 30 days before its expiry`() async throws {
        try await registers.update(OldLink.self, key: "ada") { $0?.expiresAtMs = 4_002_592_000_000 }
        #expect(try await works(afterRestoreAt: nil))
        #expect(try await works(afterRestoreAt: 3_999_999_999_999))
        #expect(try await works(afterRestoreAt: 4_000_000_000_000) == false)
    }
}
