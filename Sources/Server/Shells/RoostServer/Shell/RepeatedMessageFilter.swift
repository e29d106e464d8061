import RoostCore

/// Suppresses repeated log lines: failing peers and sockets are retried every second for as long as it takes.
struct RepeatedMessageFilter: Sendable {
    /// How long a repeated text is suppressed.
    private static let pause = TimeSpan.seconds(600)
    /// How many texts are remembered. Peers can influence some of them.
    private static let countMax = 256

    private var loggedAt: [String: Instant] = [:]

    /// Whether this text should be logged now. If so, it is remembered.
    mutating func shouldLog(_ words: String, now: Instant) -> Bool {
        if let last = loggedAt[words], now.since(last) < RepeatedMessageFilter.pause { return false }
        if loggedAt.count >= RepeatedMessageFilter.countMax { loggedAt.removeAll() }
        loggedAt[words] = now
        return true
    }

    /// What to log of a peer's misbehaviour; `nil` if it is repeated.
    mutating func complaint(_ text: String, about address: String, now: Instant) -> Substring? {
        // An incoming connection has a different port each time, and its peer can influence the text.
        let host: String = IPEndpoint(address)?.address.description ?? address
        let text: Substring = text.prefix(200)
        return shouldLog("\(host) \(text)", now: now) ? text : nil
    }
}
