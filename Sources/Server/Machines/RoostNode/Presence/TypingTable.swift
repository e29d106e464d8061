import RoostCore
import RoostMessages

/// Current typing notices. Only one owner of each recipient keeps them.
struct TypingTable: Sendable {
    /// A typing notice and its delivery.
    struct Typing: Sendable {
        var notice: TypingNotice
        /// When it expires unless it is repeated.
        var expiresAt: Instant
        /// When it was last sent to the user's sessions.
        var reportedAt: Instant?
        /// Whether the latest notice has not been sent yet.
        var isDue = true

        /// The time since the latest notice.
        func age(now: Instant) -> TimeSpan {
            TimeSpan(nanoseconds: Limits.typingLifetime.nanoseconds - expiresAt.since(now).nanoseconds)
        }
    }

    /// Identifies a conversation by the person who is typing and the group, if any.
    struct Conversation: Hashable, Comparable, Sendable {
        let from: Address
        let group: Address?

        static func < (left: Conversation, right: Conversation) -> Bool {
            left.from != right.from ? left.from < right.from : (left.group?.text ?? "") < (right.group?.text ?? "")
        }
    }

    private(set) var users: [Address: [Conversation: Typing]] = [:]
    /// Users with notices to send.
    private(set) var pending: Set<Address> = []

    /// Whether there are no notices.
    var isEmpty: Bool { users.isEmpty }

    /// Stores a notice of the given age. Returns false if it is too old or there is no room.
    mutating func store(_ notice: TypingNotice, age: TimeSpan, now: Instant) -> Bool {
        guard age < Limits.typingLifetime else { return false }
        let left = TimeSpan(nanoseconds: Limits.typingLifetime.nanoseconds - age.nanoseconds)
        let conversation = Conversation(from: notice.from, group: notice.group)
        var typings = users[notice.to] ?? [:]
        if var typing = typings[conversation] {
            typing.expiresAt = max(typing.expiresAt, now + left)
            typing.notice.isRecording = notice.isRecording
            typing.isDue = true
            typings[conversation] = typing
        } else {
            guard typings.count < Limits.typistsMax, users[notice.to] != nil || users.count < Limits.typingsMax else {
                return false
            }
            typings[conversation] = Typing(notice: notice, expiresAt: now + left)
        }
        users[notice.to] = typings
        pending.insert(notice.to)
        return true
    }

    /// The notices to send to the user's sessions now. Marks them as sent.
    mutating func due(for user: Address, now: Instant) -> [Typing] {
        guard var typings = users[user] else { return [] }
        var due: [Typing] = []
        for conversation in typings.keys.sorted() {
            guard var typing = typings[conversation], typing.isDue, now < typing.expiresAt,
                typing.reportedAt.map({ now.since($0) >= Limits.typingInterval }) ?? true
            else { continue }
            typing.isDue = false
            typing.reportedAt = now
            typings[conversation] = typing
            due.append(typing)
        }
        if !due.isEmpty { users[user] = typings }
        if !typings.values.contains(where: \.isDue) { pending.remove(user) }
        return due
    }

    /// Marks all notices of a user as sent.
    mutating func markSent(_ user: Address, now: Instant) {
        guard let typings = users[user] else { return }
        users[user] = typings.mapValues { typing in
            var typing = typing
            typing.isDue = false
            typing.reportedAt = now
            return typing
        }
        pending.remove(user)
    }

    /// The notices to show to a new session.
    func current(for user: Address, now: Instant) -> [Typing] {
        guard let typings = users[user] else { return [] }
        return typings.keys.sorted().compactMap { typings[$0] }.filter { now < $0.expiresAt }
    }

    /// Removes expired notices.
    mutating func expire(now: Instant) {
        for (user, typings) in users where typings.values.contains(where: { now >= $0.expiresAt }) {
            let left = typings.filter { now < $0.value.expiresAt }
            users[user] = left.isEmpty ? nil : left
            if left.isEmpty { pending.remove(user) }
        }
    }

    /// Removes all notices for some recipients.
    mutating func forget(where isForgotten: (Address) -> Bool) {
        for user in users.keys.filter(isForgotten) {
            users[user] = nil
            pending.remove(user)
        }
    }
}
