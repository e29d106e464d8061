import OrderedCollections
import RoostCore
import RoostMailbox
import RoostRing

/// A question to the owners of a mailbox that is not tied to a client's session.
struct MailboxOperation: OwnerOperation {
    /// What to do with the answer.
    enum Purpose: Sendable {
        /// Count the unread messages.
        case unread
        /// List the waiting message requests.
        case requests
        /// First half of showing a request: find the sender's streams.
        case streams(of: Address)
        /// Second half of showing a request: read the first messages.
        case messages(of: MessageRequest)
        /// Report the progress of a group's members.
        case readers
        /// First half of a message's status: ask the recipient's owners.
        case held(MessageName)
        /// Second half of a message's status: ask the sender's owners for the receipt.
        case receipts(MessageName, deliveredUpTo: StreamNumber)
        /// Carry out a step of erasing a conversation.
        case erasing(Erasing)
    }

    /// The token of the shell's request.
    let caller: UInt64
    let purpose: Purpose
    var request: ReplicaRequest
    var owners: Owners
    var answered: UInt8 = 0
    var facts = GatewayReply.StreamFacts()
    /// The merged answers on unread messages, by stream.
    var unread: OrderedDictionary<StreamKey, GatewayReply.Unread> = [:]
    /// The merged answers on message requests, by stream.
    var requests: OrderedDictionary<StreamKey, MessageRequest> = [:]
    /// The union of the messages read for a request, ascending.
    var messages: [GatewayReply.Fetched.Message] = []
    /// The merged answers on group members, by membership.
    var readers: OrderedDictionary<ReceiptTable.Key, GroupReader> = [:]
    /// The merged positions, by stream.
    var places: OrderedDictionary<StreamKey, StreamNumber> = [:]
    var retryAt: Instant
    let deadline: Instant

    mutating func forgetAnswers(retryAt: Instant) {
        answered = 0
        self.retryAt = retryAt
    }

    /// Merges an owner's unread counts.
    mutating func merge(_ reported: [GatewayReply.Unread]) {
        for one in reported {
            var merged = unread[one.key] ?? one
            merged.top = max(merged.top, one.top)
            merged.seenUpTo = max(merged.seenUpTo, one.seenUpTo)
            _ = merged.uncounted.formUnion(one.uncounted)
            unread[one.key] = merged
        }
    }

    /// Merges an owner's report on group members.
    mutating func merge(_ reported: [GroupReader]) {
        for one in reported {
            let key = ReceiptTable.Key(
                stream: StreamKey(device: 0, stream: StreamID(memberSince: one.since)), reader: one.user)
            var merged = readers[key] ?? one
            _ = merged.progress.merge(one.progress)
            readers[key] = merged
        }
    }

    /// Merges an owner's positions.
    mutating func merge(_ reported: [StreamPlace]) {
        for one in reported { places[one.key] = max(places[one.key] ?? 0, one.upTo) }
    }

    /// The unread counts by sender.
    var conversations: [MailboxAnswer.Conversation] {
        var counts: [Address: UInt64] = [:]
        for stream in unread.values where stream.top > stream.seenUpTo {
            let all = stream.top.count(after: stream.seenUpTo)
            let uncounted = min(all, stream.uncounted.remaining(above: stream.seenUpTo))
            if uncounted < all { counts[stream.sender, default: 0] &+= all - uncounted }
        }
        return counts.sorted { $0.key < $1.key }.map { .init(with: $0.key, unread: $0.value) }
    }
}
