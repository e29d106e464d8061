import Foundation
import RoostAPI
import RoostCore
import RoostRegisters
import RoostServerCore
import Testing

struct SignOnRecordTests {
    private func sample(_ name: String) throws -> Data {
        let tests = (0..<5).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        return try Data(contentsOf: tests.appending(path: "released/records/sign-on/\(name)"))
    }

    private func encode(_ value: some Encodable) throws -> Data {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return try encoder.encode(value)
    }

    @Test(arguments: ["ledger", "later-salts"])
    func `the samples open whole`(name: String) throws {
        let (ledger, identity) = (try sample(name), try sample("identity"))
        #expect(try encode(JSONDecoder().decode(SignOnLedger.self, from: ledger)) == ledger)
        #expect(try encode(JSONDecoder().decode(SignOnIdentity.self, from: identity)) == identity)
    }

    @Test(arguments: ["A", "B"])
    func `only its ticket opens a person`(letter: String) throws {
        struct Ticket: Decodable { let sealedPerson: Data }
        struct Identity: Decodable { let tickets: [Ticket] }
        let stored = try JSONDecoder().decode(Identity.self, from: sample("identity"))
        let ticket = try #require(SignOnTicket("roost-sign-on." + String(repeating: letter, count: 86)))
        let isOpen: Bool = try ticket.open(stored.tickets.first?.sealedPerson) != nil
        #expect(isOpen == (letter == "A"))
    }

    @Test func `a ledger that outlasts a release says nothing of the next holder`() async throws {
        let (registers, ada) = (MemoryRegisters(), try #require(UserName("ada")))
        let (ledgers, account) = (
            SignOnLedgers(AccountAccess(registers: registers)), Account(name: ada, password: .none)
        )
        let stored = Array(try sample("ledger"))
        _ = await registers.perform(.change(Address(ada).part(.signOnLedger), .replace([], with: stored)))
        #expect(try await ledgers.holders(of: account)?.first?.email == "ada@example.org")
        try await registers.raiseReleaseTime(at: Address(ada).part(.released), to: 1_700_000_000_001)
        #expect(try await ledgers.holders(of: account) == nil)
    }
}
