import Foundation
import GRDB
import RoostClient
import RoostConnection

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
        let node = isOffline ? "http://127.0.0.1:1" : cluster[1].address.description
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

    /// Replaces a directory by a copy of another, as a backup program does.
    func copy(_ source: URL, over target: URL) throws {
        if FileManager.default.fileExists(atPath: target.path) { try FileManager.default.removeItem(at: target) }
        try FileManager.default.copyItem(at: source, to: target)
    }

    /// Changes the database of a running client.
    func execute(_ sql: String, on device: String) throws {
        var configuration = Configuration()
        configuration.busyMode = .timeout(10)
        let database = try DatabaseQueue(path: "\(directory(device).path)/roost.sqlite", configuration: configuration)
        try database.write { try $0.execute(sql: sql) }
    }

    func files(at url: URL, contain text: String) throws -> Bool {
        // In another process: closing a file here would release SQLite's locks.
        let grep = try Process.run(URL(filePath: "/bin/grep"), arguments: ["-rqF", text, url.path])
        grep.waitUntilExit()
        return grep.terminationStatus == 0
    }
}

extension RoostClient {
    /// Waits for a message in the history.
    @discardableResult
    func has(_ text: String, line: Int = #line, where condition: @Sendable (Message) -> Bool = { _ in true })
        async throws -> Message
    {
        let end = ContinuousClock.now + .seconds(40)
        while true {
            let all = try messages(in: nil, limit: 100)
            if let message = all.first(where: { $0.text == text && condition($0) }) { return message }
            guard ContinuousClock.now < end else {
                let seen = "\(all.map { ($0.text, $0.status) }), \(try notices()), \(decryptionFailures)"
                throw TimedOut(what: "“\(text)” in line \(line), with \(seen)", seconds: 40)
            }
            try await Task.sleep(for: .milliseconds(30))
        }
    }

    /// Reads events up to the first one that fits. The test's time limit ends the wait.
    func reports(line: Int = #line, _ condition: @Sendable (Event) -> Bool) async throws {
        for await event in events where condition(event) { return }
        throw TimedOut(what: "the event in line \(line)", seconds: 0)
    }

    func texts(in conversation: String) throws -> [String] {
        try messages(in: conversation, limit: 1000).compactMap {
            if case .groupChanged = $0.body { nil } else { $0.text }
        }
    }
}
