import RoostClient

/// Writes to standard error what concerns the device of a listener or a gateway, and ends it if it cannot go on.
struct ScriptWarnings: Sendable {
    let client: RoostClient

    /// Prints the stored notices, and the warnings about the account while `body` runs.
    func during(isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Void) async throws {
        guard await client.state != .needsLink else { throw ChatFailure.notLinked }
        for notice in try await client.takeNewNotices() { Output.warning(await client.explanation(of: notice)) }
        let warnings: AccountWarnings = AccountWarnings(of: client)
        try await warnings.printNew()
        let warner: Task<Void, any Error> = Task { for try await _ in warnings { try await warnings.printNew() } }
        defer { warner.cancel() }
        try await body()
    }

    func print(_ event: RoostClient.Event) async throws {
        switch event {
        case .notice(let notice):
            if notice == .databaseRestored, try await !client.notices().contains(notice) { break }
            Output.warning(await client.explanation(of: notice))
            _ = try await client.takeNewNotices()
        case .request(let sender, _): Output.warning("\(sender) has sent a request: see /requests in roost chat")
        case .connection(.stopped), .overflow: try await client.failIfStopped()
        case .connection(.catchingUp), .connection(.connecting): break
        case .connection(let connection): Output.warning(connection.words)
        case .state(.needsLink): throw ChatFailure.notLinked
        default: break
        }
    }
}
