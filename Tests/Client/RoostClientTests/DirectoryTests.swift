import Foundation
import RoostClient
import Testing

struct DirectoryTests {
    let history: TestHistory
    var database: URL { history.directory.appending(path: "roost.sqlite") }

    init() throws { history = try TestHistory() }

    func open() async throws -> RoostClient {
        try await RoostClient.open(directory: history.directory, node: "http://127.0.0.1:1")
    }

    @Test func `only one client has a directory, and only its user can read it`() async throws {
        await #expect(throws: RoostClient.Failure.directoryInUse(path: history.directory.path)) { try await open() }
        for name in ["", "roost.sqlite", "roost.sqlite-wal"] {
            let attributes = try FileManager.default.attributesOfItem(atPath: "\(history.directory.path)/\(name)")
            #expect("\(attributes[.posixPermissions] ?? "")" == String(name.isEmpty ? 0o700 : 0o600))
        }
        try history.store.close()
        try await open().close()
    }

    @Test func `the person is told of an evicted database until they dismiss it`() async throws {
        try history.store.close()
        try FileManager.default.removeItem(at: database)
        try await open().close()
        let client = try await open()
        #expect(try await client.notices() == [.databaseLost])
        try await client.dismiss(.databaseLost)
        #expect(try await client.notices() == [])
        await client.close()
    }

    @Test func `a damaged database is named and left alone`() async throws {
        try history.store.close()
        let garbage = Data(repeating: 7, count: 8192)
        try garbage.write(to: database)
        let failure = await #expect(throws: RoostClient.Failure.self) { try await open() }
        #expect(failure?.description.hasPrefix("\(database.path) is damaged") == true)
        #expect(try Data(contentsOf: database) == garbage)
    }

    @Test(.timeLimit(.minutes(10)))
    func `calls without an account fail, and loops end with their task or the client`() async throws {
        try history.store.close()
        let client = try await open()
        await #expect(throws: RoostClient.Failure.notLoggedIn) { try await client.send("hi", to: "bob") }
        let loops = [1, 2].map { _ in Task { for await _ in client.events {} } }
        await #expect(
            throws: RoostClient.Failure.unreachable(reason: "cannot reach http://127.0.0.1:1: Connection refused")
        ) {
            try await client.logIn(name: "alice", password: "correct horse")
        }
        loops[0].cancel()
        await loops[0].value
        await client.close()
        await loops[1].value
        await #expect(throws: RoostClient.Failure.closed) { try await client.conversations() }
    }
}
