import RoostCore

/// The messages that some device has not stored yet.
package struct Waiting: Codable, Equatable, Sendable {
    /// What waits for one user or group.
    package struct Mailbox: Codable, Equatable, Sendable {
        package let user: String
        package let messages: Int
        package let bytes: Int
        package let oldestAtMs: WallTime?

        package init(user: String, messages: Int, bytes: Int, oldestAtMs: WallTime?) {
            (self.user, self.messages, self.bytes, self.oldestAtMs) = (user, messages, bytes, oldestAtMs)
        }
    }

    private static let fullestMax: Int = 10

    package var messages: Int = 0
    /// Without idle accounts, whose times are only on disk.
    package private(set) var oldestAtMs: WallTime?
    /// The fullest first.
    package internal(set) var fullest: [Mailbox] = []

    package init() {}

    /// A cheap test that spares most mailboxes a call of `add`.
    package func wouldChange(_ messages: Int, _ oldest: WallTime?) -> Bool {
        fullest.count < Self.fullestMax || messages > fullest.last?.messages ?? 0
            || oldest ?? .highest < oldestAtMs ?? .highest
    }

    /// Of several copies of a mailbox, the fullest one counts.
    package mutating func add(_ mailbox: Mailbox) {
        note(oldest: mailbox.oldestAtMs)
        let place: Int =
            fullest.firstIndex { ($0.messages, mailbox.user) < (mailbox.messages, $0.user) } ?? fullest.count
        guard place < Self.fullestMax, !fullest[..<place].contains(where: { $0.user == mailbox.user }) else { return }
        fullest.removeAll { $0.user == mailbox.user }
        fullest.insert(mailbox, at: place)
        if fullest.count > Self.fullestMax { fullest.removeLast() }
    }

    package mutating func add(_ other: Waiting) {
        note(oldest: other.oldestAtMs)
        for mailbox in other.fullest { add(mailbox) }
    }

    private mutating func note(oldest: WallTime?) {
        if let oldest { oldestAtMs = min(oldest, oldestAtMs ?? oldest) }
    }
}
