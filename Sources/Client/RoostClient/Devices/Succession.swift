import GRDB
import NIOHTTP1
import RoostConnection
import RoostCore

/// An operator can give a leaver's name and computer to the same new person.
struct Succession: Decodable {
    private static let loginName: String = "loggedInAtMs"
    /// How far the clock may have been behind at the login.
    private static let slackMs: Int64 = 600_000

    private let releasedAtMs: Int64?
    private let returnedAtMs: Int64?
    private let backupAtMs: Int64?
    private let restoredAtMs: Int64?

    static func noteLogin(in history: History, at time: WallTime) throws {
        try history.setValue(Int64(time.milliseconds), named: loginName)
    }

    /// Logs a new device out again if the history is that of an earlier account with its name.
    static func refuseFormerHistory(of user: String, token: String, in client: isolated RoostClient)
        async throws(RoostClient.Failure)
    {
        let nodes: [NodeAddress] = client.network.nodes
        do throws(RoostClient.Failure) {
            let answer: HTTPAnswer = try await RoostClient.exchange(
                .GET, "/v1/users/\(user)", nil, token: token, nodes: nodes)
            guard answer.isSuccess else { throw RoostClient.Failure(answer) }
            let name: Succession = try RoostClient.decode(Succession.self, from: answer.body)
            if try client.read({ try name.hasEnded($0, of: user) }) { throw .otherAccount(user: user) }
        } catch {
            do {
                _ = try await RoostClient.exchange(.DELETE, "/v1/sessions", nil, token: token, nodes: nodes)
            } catch {
                // The device has no keys, and only takes a place in the account.
            }
            throw error
        }
    }

    /// The nodes date what others write, so that excuses a slow clock. Release 0.7 has noted no login.
    private func hasEnded(_ history: History, of user: String) throws -> Bool {
        guard let releasedAtMs, releasedAtMs > returnedAtMs ?? 0 else { return false }
        let loggedInAtMs: Int64? = try history.value(Int64.self, named: Succession.loginName)
        // The restore may have lost this account. The release is then that of the holder before, repeated.
        if let time = loggedInAtMs, backupAtMs ?? .max < time, time < restoredAtMs ?? 0 { return false }
        guard loggedInAtMs ?? 0 < releasedAtMs else { return false }
        let isClearlyOlder: Bool = loggedInAtMs.map { $0 + Succession.slackMs < releasedAtMs } ?? false
        let query: String = """
            SELECT 1 WHERE (?3 OR EXISTS (SELECT 1 FROM message WHERE time < ?1 AND coalesce(hash, status) NOT NULL))
            AND NOT EXISTS (SELECT 1 FROM message WHERE time >= ?1 AND hash IS NOT NULL AND author <> ?2)
            """
        return try !history.rows(query, [releasedAtMs, user, isClearlyOlder]).isEmpty
    }
}
