import RoostCore

/// When an account has blocked whom. Senders do not know that, so after a restore they repeat what the nodes dropped.
///
/// For each time, the latest entry up to then decides. So devices can join their lists in any order.
public struct BlockTimes: Equatable, Sendable {
    /// A block, in milliseconds by the nodes' clock. One without a length only ends others.
    public struct Entry: Codable, Hashable, Sendable {
        /// The blocked person.
        public let user: String
        /// Its first moment.
        public let start: UInt64
        /// The first moment after it, if this entry knows it.
        public let end: UInt64?
    }

    /// The latest that fit into one message, oldest first.
    public let entries: [Entry]

    /// Sorts the entries, and drops repeated ones.
    public init(_ entries: [Entry] = []) {
        self.entries = Set(entries).sorted { ($0.start, $0.end ?? 0, $0.user) < ($1.start, $1.end ?? 0, $1.user) }
            .suffix(Content.listMax)
    }

    /// Adds a start or an end. It follows the known ones, even if another device's clock is ahead.
    public func noting(_ user: String, isBlocked: Bool, at time: UInt64) -> BlockTimes {
        let last: UInt64 = entries.last { $0.user == user }?.start ?? 0
        let start: UInt64 = max(time, last &+ 1)
        return BlockTimes(entries + [Entry(user: user, start: start, end: isBlocked ? nil : start)])
    }

    /// Adds what the nodes' list of a time shows and no device has told. That never pushes a known entry out.
    public func following(_ blocked: Set<String>, at time: UInt64) -> BlockTimes {
        let changedSince: [String] = entries.filter { $0.start >= time }.map(\.user)
        let news: [Entry] = blocked.union(entries.map(\.user)).subtracting(changedSince).sorted()
            .filter { blocked.contains($0) != contains($0, at: time) }
            .map { Entry(user: $0, start: time, end: blocked.contains($0) ? nil : time) }
        return BlockTimes(entries + news.prefix(Content.listMax - entries.count))
    }

    /// Whether a person was blocked at a time.
    public func contains(_ user: String, at time: UInt64) -> Bool {
        entries.last { $0.user == user && $0.start <= time }.map { $0.end.map { time < $0 } ?? true } ?? false
    }

    /// Whether a person was blocked at a time, or at any later one.
    public func contains(_ user: String, since time: UInt64) -> Bool {
        ([time] + entries.map(\.start).filter { $0 > time }).contains { contains(user, at: $0) }
    }
}
