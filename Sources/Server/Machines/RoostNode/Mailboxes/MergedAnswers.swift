import OrderedCollections
import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// The answers of several owners as one. Each owner may lack something that another one has.
extension [GatewayReply.Kind] {
    var facts: GatewayReply.StreamFacts {
        var merged = GatewayReply.StreamFacts()
        for case .facts(let facts) in self { merged.merge(facts) }
        return merged
    }

    /// The messages of a stream that any owner has read, ascending.
    func fetched(of key: StreamKey) -> GatewayReply.Fetched {
        var merged = GatewayReply.Fetched(key: key, sender: nil, watermark: 0, messages: [])
        for case .fetched(let answer) in self {
            merged.watermark = Swift.max(merged.watermark, answer.watermark)
            merged.sender = merged.sender ?? answer.sender
            merged.isDamaged = merged.isDamaged || answer.isDamaged
            // The notice of a lost end has no time. It gives way to the message itself.
            merged.messages.removeAll { old in old.sentAt == 0 && answer.messages.contains { $0.number == old.number } }
            let known = Set(merged.messages.map(\.number))
            merged.messages += answer.messages.filter { !known.contains($0.number) }
        }
        merged.messages.sort { $0.number < $1.number }
        return merged
    }

    /// The unread counts by sender.
    var conversations: [MailboxAnswer.Conversation] {
        var streams: [StreamKey: GatewayReply.Unread] = [:]
        for case .unread(let reported) in self {
            streams.merge(reported.map { ($0.key, $0) }) { known, one in
                var merged = known
                merged.top = Swift.max(known.top, one.top)
                merged.seenUpTo = Swift.max(known.seenUpTo, one.seenUpTo)
                _ = merged.uncounted.formUnion(one.uncounted)
                return merged
            }
        }
        var counts: [Address: UInt64] = [:]
        for stream in streams.values where stream.top > stream.seenUpTo {
            let all = stream.top.count(after: stream.seenUpTo)
            let uncounted = Swift.min(all, stream.uncounted.remaining(above: stream.seenUpTo))
            if uncounted < all { counts[stream.sender, default: 0] &+= all - uncounted }
        }
        return counts.sorted { $0.key < $1.key }.map { .init(with: $0.key, unread: $0.value) }
    }

    /// The waiting message requests: one entry per sender, with the sender's oldest stream.
    var requests: [MessageRequest] {
        var streams: OrderedDictionary<StreamKey, MessageRequest> = [:]
        for case .requests(let reported) in self {
            streams.merge(reported.map { ($0.key, $0) }) { known, one in
                var merged = one.first < known.first ? one : known
                merged.messages = Swift.max(known.messages, one.messages)
                return merged
            }
        }
        let bySender = OrderedDictionary(streams.values.sorted(by: MessageRequest.isBefore).map { ($0.sender, $0) }) {
            var oldest = $0
            oldest.messages += $1.messages
            return oldest
        }
        return bySender.values.elements
    }

    /// The progress of a group's members, one entry per membership.
    var readers: [GroupReader] {
        var readers: OrderedDictionary<ReceiptTable.Key, GroupReader> = [:]
        for case .readers(let reported) in self {
            for one in reported {
                let stream = StreamKey(device: 0, stream: StreamID(memberSince: one.since))
                _ = readers[.init(stream: stream, reader: one.user), default: one].progress.merge(one.progress)
            }
        }
        return readers.values.elements
    }

    /// The highest position in each stream of an erased conversation.
    var places: [StreamPlace] {
        var places: OrderedDictionary<StreamKey, StreamNumber> = [:]
        for case .erased(let reported) in self {
            places.merge(reported.map { ($0.key, $0.upTo) }, uniquingKeysWith: Swift.max)
        }
        return places.map { StreamPlace(key: $0.key, upTo: $0.value) }
    }
}
