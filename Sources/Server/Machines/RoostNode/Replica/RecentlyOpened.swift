import RoostCore

/// The users who have stopped hiding in the last 15 to 30 seconds, while they had a session.
///
/// A gateway withholds receipts until it has read the decided settings, and the session may end before that. So the
/// owners go on sending these users' receipts. They stop soon, because they may miss that a user hides again.
package struct RecentlyOpened: Sendable {
    private static let interval = TimeSpan.seconds(15)

    private var newer: Set<Address> = []
    private var older: Set<Address> = []
    /// When to call ``timerFired(now:)`` next.
    private(set) var nextDeadline = Instant.distantFuture

    package init() {}

    package mutating func insert(_ user: Address) { newer.insert(user) }

    package func contains(_ user: Address) -> Bool { newer.contains(user) || older.contains(user) }

    /// Sets the timer if there is work. Call it after each event.
    package mutating func schedule(now: Instant) {
        guard nextDeadline == .distantFuture, !newer.isEmpty || !older.isEmpty else { return }
        nextDeadline = now + RecentlyOpened.interval
    }

    package mutating func timerFired(now: Instant) {
        guard now >= nextDeadline else { return }
        (newer, older, nextDeadline) = ([], newer, .distantFuture)
    }
}
