import NIOCore
import RoostCore
import RoostTransport

/// Lets a request wait for its account's share of the event loop.
struct RequestTurns: Sendable {
    /// Set while a request of the client port is handled.
    @TaskLocal static var current: RequestTurns?

    let channel: any Channel
    let client: IPAddress

    /// Counts the request against the account of its valid token. Returns whether it had to wait.
    func take(for account: UserName, extraUnits: Int = 0) async throws(Denial) -> Bool {
        let work: AccountWork = AccountWork(of: account, client: client, extraUnits: extraUnits)
        do {
            try await channel.triggerUserOutboundEvent(work).get()
        } catch {
            throw .unavailable  // The client has gone.
        }
        return work.hasWaited
    }
}
