import Foundation
import RoostClient

/// One of the two users of a demonstration.
struct Speaker {
    let name: String
    let node: String
    let client: RoostClient

    /// Connects, and registers the first time.
    init(_ name: String, at node: String, in folder: URL) async throws {
        self.name = name
        self.node = node
        client = try await RoostClient.open(directory: folder.appending(path: name), node: node)
        if await client.state == .loggedOut { try await client.register(name: name, password: UUID().uuidString) }
    }

    /// Waits for a message with this text, and reads it.
    func read(_ text: String) async throws {
        try await wait(for: "“\(text)”") { event in
            guard case .message(let message) = event, message.text == text else { return false }
            try await client.markRead(message.conversation)
            return true
        }
    }

    /// Prints an own message when it has reached a status.
    func show(_ own: RoostClient.Message, once status: RoostClient.Message.Status) async throws {
        try await wait(for: "“\(own.text)” to be \(status)") { event in
            guard case .tick(let message) = event, message.id == own.id else { return false }
            if let failure = message.failure { throw ChatFailure("a node refused a message of \(name): \(failure)") }
            return message.status == status
        }
        print("  \(name.prefix { $0 != "-" }): \(own.text)  \(status == .sent ? "✓" : "✓✓") \(status)")
    }

    private func wait(
        for what: String, _ isReached: @escaping @Sendable (RoostClient.Event) async throws -> Bool
    ) async throws {
        guard try await withTimeout(.seconds(30), { try await client.events.contains(where: isReached) }) == true else {
            throw ChatFailure("\(name) waited too long for \(what); \(await client.connection.words)")
        }
    }
}
