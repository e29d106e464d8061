import OrderedCollections
import RoostCore

/// Showing people their waiting message requests. Nobody else learns that they have looked.
extension GatewayMachine {
    mutating func askRequests(
        of user: Address, _ purpose: MailboxOperation.Purpose, _ caller: UInt64, now: Instant,
        into actions: inout [ShardAction]
    ) {
        let token = newToken()
        ask(.askRequests(token: token, user: user), of: user, token, purpose, caller, now: now, into: &actions)
    }

    /// Handles an owner's list of waiting message requests.
    mutating func requestsAnswered(
        _ token: GatewayToken, by owner: NodeID, _ reported: [MessageRequest], now: Instant,
        into actions: inout [ShardAction]
    ) {
        answered(token, by: owner, now: now, into: &actions) { $0.merge(reported) }
    }

    /// Handles the first messages of a request, read by an owner.
    mutating func requestFetched(
        _ token: GatewayToken, _ fetched: GatewayReply.Fetched, by owner: NodeID, now: Instant,
        into actions: inout [ShardAction]
    ) {
        answered(token, by: owner, now: now, into: &actions) { $0.merge(fetched.messages) }
    }

    /// Continues after a majority of the owners has answered.
    mutating func requestsDecided(
        _ operation: MailboxOperation, now: Instant, into actions: inout [ShardAction]
    ) {
        let requests = operation.requestsBySender
        switch operation.purpose {
        case .requests:
            actions.append(.mailboxAnswer(token: operation.caller, .requests(requests)))
        case .streams(let sender):
            guard let request = requests.first(where: { $0.sender == sender }),
                case .askRequests(_, let user) = operation.request.kind
            else { return actions.append(.mailboxAnswer(token: operation.caller, .request(nil, []))) }
            let token = newToken()
            // Device 0: this is not about any device's progress.
            let fetch = ReplicaRequest.Fetch(
                token: token, user: user, device: nil, key: request.key, from: request.first,
                count: UInt32(Limits.requestMessagesShown))
            ask(
                .fetch(fetch), of: user, token, .messages(of: request), operation.caller, now: now, into: &actions)
        case .messages(let request):
            actions.append(.mailboxAnswer(token: operation.caller, .request(request, operation.messages)))
        case .unread, .readers, .held, .receipts, .erasing:
            preconditionFailure("\(operation.purpose) is not a question about requests")
        }
    }
}

extension MailboxOperation {
    /// Merges an owner's answer. Each owner may lack messages that another one has.
    mutating func merge(_ reported: [MessageRequest]) {
        for one in reported {
            guard var merged = requests[one.key] else {
                requests[one.key] = one
                continue
            }
            if one.first < merged.first {
                merged.first = one.first
                merged.sentAt = one.sentAt
            }
            merged.messages = max(merged.messages, one.messages)
            requests[one.key] = merged
        }
    }

    /// Merges the messages that an owner has read.
    mutating func merge(_ fetched: [GatewayReply.Fetched.Message]) {
        for message in fetched where !messages.contains(where: { $0.number == message.number }) {
            messages.append(message)
        }
        messages.sort { $0.number < $1.number }
    }

    /// One entry per sender, with the sender's oldest stream.
    var requestsBySender: [MessageRequest] {
        var bySender: OrderedDictionary<Address, MessageRequest> = [:]
        for request in requests.values.sorted(by: MessageRequest.isBefore) {
            bySender[request.sender, default: MessageRequest(request, messages: 0)].messages += request.messages
        }
        return Array(bySender.values)
    }
}

extension MessageRequest {
    /// A copy with another number of messages.
    fileprivate init(_ request: MessageRequest, messages: Int) {
        self = request
        self.messages = messages
    }
}
