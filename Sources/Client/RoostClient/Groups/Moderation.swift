import RoostEncryption

/// What the admin of a group can do about the messages of its members.
public enum Moderation {
    /// Deletes a member's message for everybody, within 48 hours after it was sent. It needs the network.
    ///
    /// The message changes when the deletion is sent. Apps of release 0.7 and earlier keep showing it.
    public static func delete(_ id: RoostClient.Message.ID, by client: RoostClient) async throws(RoostClient.Failure) {
        guard let message = try await client.message(id) else { throw .unknownMessage }
        guard !message.isOwn else { return try await client.delete(id) }
        guard message.conversation.hasPrefix("~") else { throw .notYours }
        let user: String? = await client.user
        guard try await client.group(message.conversation).members.contains(where: { $0.user == user && $0.isAdmin })
        else { throw .invalid(reason: "only an admin can delete the message of another member") }
        try await client.step { @Sendable in try AdminDeletions($0.history).write(of: id) }
    }

    /// Decides about the deletions that wait, once the backlog is here.
    static func wake(_ client: isolated RoostClient) {
        guard case .online = client.connection else { return }
        client.moderating.wake(client) { try await judge($0) }
    }

    private static func judge(_ client: isolated RoostClient) async throws {
        guard case .online = client.connection else { return }
        let claims: [AdminDeletions.Claim] = try client.read { try AdminDeletions($0).claims() }
        var failure: RoostClient.Failure?
        for (group, claims) in Dictionary(grouping: claims, by: \.group) {
            do throws(RoostClient.Failure) {
                let admins: Set<String>? = try await admins(of: group, client)
                try client.step { for claim in claims { try AdminDeletions($0.history).decide(claim, admins: admins) } }
            } catch {
                failure = error
            }
        }
        if let failure { throw failure }
    }

    private static func admins(of group: String, _ client: isolated RoostClient) async throws(RoostClient.Failure)
        -> Set<String>?
    {
        guard let answer = try await client.find("/v1/groups/\(group)", GroupAnswer.self, missing: "UNKNOWN_GROUP")
        else { return nil }
        try await client.waitForList(of: group) { $0.version >= UInt32(answer.version) ?? 0 }
        return answer.admins
    }
}
