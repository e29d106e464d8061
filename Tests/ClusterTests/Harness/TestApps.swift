import Foundation
import GRDB
import RoostClient
import RoostConnection
import RoostNemesis
import RoostPrograms
import Testing

/// Clients of the library on a cluster. They are closed at the end of the test in any case.
final class TestApps {
    static let password = "correct horse"

    let cluster: TestCluster
    private var clients: [RoostClient] = []

    private init(_ cluster: TestCluster) {
        self.cluster = cluster
    }

    static func run(nodes: Int = 1, _ body: (TestApps) async throws -> Void) async throws {
        try await TestCluster.run(nodes) { cluster in
            let apps = TestApps(cluster)
            do {
                try await body(apps)
            } catch {
                await apps.close()
                throw error
            }
            await apps.close()
        }
    }

    func close() async {
        for client in clients { await client.close() }
    }

    func directory(_ name: String) -> URL { cluster.directory.appending(path: "app-\(name)") }

    /// An offline client gets an address at which nothing listens.
    func open(_ device: String, isOffline: Bool = false) async throws -> RoostClient {
        let node = isOffline ? "http://127.0.0.1:\(FreePorts.take(1)[0])" : cluster[1].address.description
        let client = try await RoostClient.open(directory: directory(device), node: node)
        clients.append(client)
        return client
    }

    func register(_ name: String) async throws -> RoostClient {
        let client = try await open(name)
        try await client.register(name: name, password: TestApps.password)
        return client
    }

    func logIn(_ name: String, on device: String) async throws -> RoostClient {
        let client = try await open(device)
        try await client.logIn(name: name, password: TestApps.password, deviceName: device)
        return client
    }

    func link(_ device: String, to old: RoostClient) async throws -> RoostClient {
        let new = try await logIn(await old.user ?? "", on: device)
        try await old.linkDevice(code: try await new.startLinking())
        try await new.waitUntilLinked()
        return new
    }

    /// Changes the database of a running client.
    func execute(_ sql: String, on device: String) async throws {
        let path = "\(directory(device).path)/roost.sqlite"
        try await blocking {
            var configuration = Configuration()
            configuration.busyMode = .timeout(hangSeconds)
            try DatabaseQueue(path: path, configuration: configuration).write { try $0.execute(sql: sql) }
        }
    }

    func files(at url: URL, contain text: String) async throws -> Bool {
        // In another process: closing a file here would release SQLite's locks.
        try await Command.finish(["grep", "-rqF", text, url.path]).code == 0
    }
}

extension RoostClient {
    /// Waits for a message in the history.
    @discardableResult
    func has(_ text: String, line: Int = #line, where condition: @Sendable (Message) -> Bool = { _ in true })
        async throws -> Message
    {
        var all: [Message] = []
        func fits(_ message: Message) -> Bool { message.text == text && condition(message) }
        func seen() -> String {
            "\(all.map { ($0.text, $0.status) }), \((try? notices()) ?? []), \(decryptionFailures)"
        }
        try await RoostNemesis.wait(for: "“\(text)” in line \(line), with \(seen())") {
            all = try messages(in: nil, limit: 100)
            return all.contains(where: fits)
        }
        let found = all.first(where: fits)
        return try #require(found)
    }

    /// Reads events up to the first one that fits. The test's time limit ends the wait.
    func reports(line: Int = #line, _ condition: @Sendable (Event) -> Bool) async throws {
        for await event in events where condition(event) { return }
        throw NemesisError.unreadable(what: "the event in line \(line)")
    }

    func texts(in conversation: String) throws -> [String] {
        try messages(in: conversation, limit: 1000).compactMap {
            if case .groupChanged = $0.body { nil } else { $0.text }
        }
    }
}
