import RoostClient

/// A recipient without `@` or `~`. Anybody can register under the name of somebody else's group.
struct BareName: Sendable {
    let name: String
    let client: RoostClient

    /// Whether this account has written to the person, among the latest messages of their conversation.
    func wasWrittenTo(among limit: Int = 50) async throws -> Bool {
        try await client.messages(in: name, limit: limit).contains {
            $0.status != nil && $0.status != .waiting && $0.status != .failed
        }
    }

    /// The conversations. Before the first message to the person, they include the groups that wait in the backlog.
    func conversations() async throws -> [RoostClient.Conversation] {
        if try await !wasWrittenTo() {
            do {
                _ = try await withTimeout(.seconds(5)) { try await client.groups() }
            } catch {
                // People also write offline, and while a region is silent.
            }
        }
        return try await client.conversations()
    }

    /// Why a script may have meant a group. Anybody can name a group, so that must not stop messages to a known person.
    func ambiguity() async throws -> String? {
        do throws(RoostClient.Failure) {
            _ = try await client.groups()
        } catch {
            // A silent region must not stop messages to people. After other failures the caller asks again.
            guard case .refused("UNAVAILABLE", _) = error else { throw error }
        }
        let groups: [String] = try await client.conversations().filter { $0.isGroup && $0.title.lowercased() == name }
            .map(\.id)
        guard !groups.isEmpty, try await !wasWrittenTo(among: .max), try await !client.contacts().contains(name)
        else { return nil }
        return BareName.ambiguity(of: name, between: groups + [name])
    }

    static func ambiguity(of text: String, between ids: [String]) -> String {
        let choices: [String] = ids.sorted().map { $0.hasPrefix("~") ? "\($0) for a group" : "@\($0) for the person" }
        return "\(text) is ambiguous: write \(choices.joined(separator: ", or "))"
    }
}
