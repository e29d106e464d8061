import Foundation
import RoostAPI
import RoostCore
import RoostRegisters
import Testing

@Suite("Deletions that outlast their request")
struct OpenDeletionTests {
    private func state(of name: String, _ server: TestServer) async throws -> Account.State? {
        try await AccountAccess(registers: server.registers).account(named: try #require(UserName(name)))?.state
    }

    @Test func `any node finishes a failed deletion, once the owners answer`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            server.registers.fail(with: .unavailable, at: try #require(Address("ada")).part(.people))
            #expect(
                try await server.ask("DELETE", "/v1/me", #"{"password":"correct horse"}"#, token: ada).status == 503)
            let node = AccountDeletion(registers: server.registers)
            var open = OpenDeletions()
            for _ in 0..<4 { open = try await node.resume(after: open) }
            #expect(try await state(of: "ada", server) == .closing)
            server.registers.fail(with: nil)
            for _ in 0..<3 { open = try await node.resume(after: open) }
            #expect(try await state(of: "ada", server) == .deleted)
            #expect(open.turns.isEmpty)
        }
    }

    @Test func `a stored list ends only the accounts that are closed`() async throws {
        let tests = (0..<5).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let sample = Array(try Data(contentsOf: tests.appending(path: "released/records/deletions")))
        try await TestServer.run { server in
            for name in ["ada", "bob"] { _ = try await server.register(name) }
            _ = await server.registers.perform(.change(OpenDeletions.address(of: ""), .replace([], with: sample)))
            _ = await server.registers.perform(.change(try #require(Address("ada")), .account(.close)))
            let node = AccountDeletion(registers: server.registers)
            let first = try await node.resume(after: OpenDeletions())
            // Its request may still run.
            #expect(try await state(of: "ada", server) == .closing)
            _ = try await node.resume(after: first)
            #expect(try await state(of: "ada", server) == .deleted)
            #expect(try await state(of: "bob", server) == .active)
            #expect(try await server.registers.record(OpenDeletions.self) == nil)
        }
    }
}
