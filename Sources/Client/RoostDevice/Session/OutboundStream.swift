import RoostCore
import RoostFrames

extension ClientSession {
    /// A stream from this device to one recipient: the messages that are not read yet, by number.
    struct OutboundStream: Equatable, Sendable {
        struct Message: Equatable, Sendable {
            var id: MessageID
            var number: StreamNumber
            /// Empty once it is `sent`.
            var body: [UInt8]
            var tick = Tick.waiting
            /// The kind; `nil` for a plain message.
            var kind: UInt8?
            /// How long it can wait for its reader; `nil` for no limit.
            var lifetimeSeconds: UInt32?
            /// How often it may have reached a node. From the second time on it is a retry.
            var writes = 0
            /// The draft that was encrypted. The history keeps the ticks of such a message, so it is dropped at `sent`.
            var draft: DraftID?
            /// The device chains for which it was encrypted.
            var seen: SeenKeys?

            /// The content to send.
            var content: MessageContent {
                let header = MessageHeader(
                    kind: kind.flatMap(MessageHeader.Kind.init(rawValue:)) ?? .plain,
                    lifetimeSeconds: lifetimeSeconds ?? 0)
                return MessageContent(header, body: body)
            }
        }

        let to: String
        let stream: StreamID
        var nextNumber: StreamNumber = 1
        var sentUpTo: StreamNumber = 0
        var messages: [Message] = []
        /// The lowest number that was not written on this connection.
        var cursor: StreamNumber = 1
        /// No message is written before this time.
        var retryAt: Instant?
        var failures = 0

        /// The messages that are not `sent` yet.
        var unsent: ArraySlice<Message> {
            messages[index(above: sentUpTo)...]
        }

        /// Appends a message as a new one. It may come from another stream.
        mutating func append(_ message: Message) {
            var message = message
            message.number = nextNumber
            message.tick = .waiting
            message.writes = 0
            messages.append(message)
            nextNumber = nextNumber.next
        }

        /// Restarts at the lowest unsent number, for a new connection.
        mutating func rewind() {
            cursor = sentUpTo.next
        }

        /// Returns the next message to write on this connection and marks it as written.
        mutating func takeNext() -> Message? {
            let index = index(above: max(cursor, sentUpTo.next).previous)
            guard index < messages.endIndex else { return nil }
            let message = messages[index]
            messages[index].writes += 1
            cursor = message.number.next
            return message
        }

        /// Raises the ticks up to `upTo` and calls `raised` for each changed message.
        ///
        /// Only `sent` deletes a body: `delivered` is about one device of the recipient, `sent` about the owners'
        /// disks.
        mutating func raise(to tick: Tick, upTo: StreamNumber, raised: (MessageID) -> Void) {
            let end = index(above: upTo)
            for index in messages[..<end].indices {
                if tick == .sent { messages[index].body = [] }
                guard messages[index].tick < tick else { continue }
                messages[index].tick = tick
                raised(messages[index].id)
            }
            if tick == .sent, end > 0 { sentUpTo = max(sentUpTo, messages[end - 1].number) }
            forgetDone()
        }

        /// Marks messages that expired undelivered and calls `ended` for each newly expired one.
        mutating func end(_ numbers: NumberRuns, ended: (MessageID) -> Void) {
            for index in messages.indices
            where messages[index].tick < .expired && numbers.contains(messages[index].number) {
                messages[index].tick = .expired
                ended(messages[index].id)
            }
            forgetDone()
        }

        /// Drops messages that can get no more receipts, and the oldest if there are too many.
        private mutating func forgetDone() {
            let sent = messages.count - unsent.count
            let done = messages[..<sent].prefix { $0.tick >= .read || $0.draft != nil }.count
            messages.removeFirst(max(done, sent - OutboundStream.trackedMax))
        }

        /// A node has received this message.
        mutating func accept(_ number: StreamNumber) -> MessageID? {
            let index = index(above: number) - 1
            guard index >= 0, messages[index].number == number, messages[index].tick < .accepted else { return nil }
            messages[index].tick = .accepted
            return messages[index].id
        }

        /// The first index whose number is above `number`.
        private func index(above number: StreamNumber) -> Int {
            var low = messages.startIndex
            var high = messages.endIndex
            while low < high {
                let middle = (low + high) / 2
                if messages[middle].number <= number { low = middle + 1 } else { high = middle }
            }
            return low
        }

        /// How many sent messages are kept for their receipts: some recipients never read.
        private static let trackedMax = 1000
    }
}
