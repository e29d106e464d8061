import RoostCore
import RoostServerCore

/// The reasons for a notification: unread messages that a device has not stored.
extension Mailbox {
    /// The newest such message of each stream. Leaves out message requests and copies of the user's own messages.
    public func unreadMessages(for device: DeviceID) -> [DueMessage] {
        guard pendingMessages > 0 else { return [] }
        return streams.values.indices.compactMap { place in
            guard !streams.keys[place].isCopy, let message = streams.values[place].newestUnread else { return nil }
            return due(message, streams.keys[place], for: device)
        }
    }

    /// A number that changes whenever the person reads something.
    public var readMark: UInt64 { streams.values.reduce(0) { $0 &+ $1.mark(of: .person).rawValue } }
}

extension InboundStream {
    /// The newest durable message that counts as unread.
    fileprivate var newestUnread: PendingMessage? {
        let seen = seenUpTo
        var end = pending.count
        while end > 0, case let message = pending[end - 1], message.number > seen {
            if message.location == nil || message.expiry == .expired {
                end -= 1
            } else if let run = uncounted.runs.last(where: { ($0.from...$0.upTo).contains(message.number) }) {
                end = position(of: run.from)
            } else {
                return message
            }
        }
        return nil
    }
}
