import DequeModule
import RoostCore
import RoostServerCore

/// What a replica needs to take a mailbox out of memory, and to bring it back.
extension Mailbox {
    /// A message that is held here.
    public struct Held: Sendable {
        /// The stream.
        public let key: StreamKey
        /// The sender of the stream.
        public let sender: Address
        /// The member whose share a group's message takes; `nil` for other messages.
        public let author: Address?
        /// The message.
        public let message: PendingMessage
    }

    /// Whether no deletion check and no gap waits.
    public var isSettled: Bool {
        uncheckedStreams.isEmpty && streamsInCheck.isEmpty && fullyAckedMessages == 0
            && streams.values.allSatisfy { stream in
                stream.gaps.allSatisfy { stream.lastLost(after: $0.from.previous) >= $0.upTo }
            }
    }

    /// All messages, each once, with the streams in the order of arrival.
    public var held: [Held] {
        var taken = [Int](repeating: 0, count: streams.count)
        var held: [Held] = []
        held.reserveCapacity(heldMessages)
        func takeNext(of place: Int) {
            guard taken[place] < streams.values[place].pending.count else { return }
            let stream: InboundStream = streams.values[place]
            let message: PendingMessage = stream.pending[taken[place]]
            taken[place] += 1
            let hasAuthor: Bool = stream.isOfGroup && message.number > stream.shareReleasedUpTo
            held.append(
                Held(
                    key: streams.keys[place], sender: stream.sender,
                    author: hasAuthor ? groups.author(at: message.share) : nil, message: message))
        }
        for arrival in arrivals where streams.values[Int(arrival.stream)].entry(arrival.number) != nil {
            takeNext(of: Int(arrival.stream))
        }
        precondition(held.count == heldMessages, "a message is missing in the order of arrival")
        return held
    }

    /// Sets the numbers of a stream that do not count as unread.
    public mutating func setUncounted(_ numbers: NumberRuns, of key: StreamKey) {
        modifyStream(key) { $0.uncounted = numbers }
    }
}
