import OrderedCollections
import RoostCore
import RoostRing

/// Questions about mailboxes that arrive as HTTP requests, not on a client's connection. A majority of the owners
/// answers them.
extension GatewayMachine {
    /// Starts a request from the shell. Answered by `mailboxAnswer` with its token.
    mutating func request(
        _ request: MailboxRequest, caller: UInt64, now: Instant, into actions: inout [ShardAction]
    ) {
        switch request {
        case .unread(let user):
            let token = newToken()
            ask(.askUnread(token: token, user: user), of: user, token, .unread, caller, now: now, into: &actions)
        case .requests(let user):
            askRequests(of: user, .requests, caller, now: now, into: &actions)
        case .request(let user, let sender):
            askRequests(of: user, .streams(of: sender), caller, now: now, into: &actions)
        case .readers(let group):
            let token = newToken()
            ask(.askReaders(token: token, group: group), of: group, token, .readers, caller, now: now, into: &actions)
        case .status(let name):
            let token = newToken()
            let question = ReplicaRequest.Question(token: token, mailbox: name.to, key: name.key)
            ask(.ask(question), of: name.to, token, .held(name), caller, now: now, into: &actions)
        case .erase(let user, let other):
            erase(Erasing(user: user, other: other), caller, now: now, into: &actions)
        case .drop(let user, let other):
            erase(Erasing(user: user, other: other, isOneSided: true), caller, now: now, into: &actions)
        }
    }

    private mutating func erase(
        _ erasing: Erasing, _ caller: UInt64, now: Instant, into actions: inout [ShardAction]
    ) {
        let token = newToken()
        let erase = erasing.request(token: token)
        ask(.erase(erase), of: erase.user, token, .erasing(erasing), caller, now: now, into: &actions)
    }

    mutating func ask(
        _ kind: ReplicaRequest.Kind, of mailbox: Address, _ token: GatewayToken, _ purpose: MailboxOperation.Purpose,
        _ caller: UInt64, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let ring else { return actions.append(.mailboxAnswer(token: caller, .unavailable)) }
        let slot = ring.slot(of: mailbox)
        let operation = MailboxOperation(
            caller: caller, purpose: purpose,
            request: ReplicaRequest(slot: slot, version: ring.version(of: slot), kind: kind),
            owners: ring.owners(of: slot), retryAt: now + GatewayMachine.retryInterval,
            deadline: now + GatewayMachine.operationDeadline)
        mailboxOperations[token] = operation
        for owner in operation.owners { actions.append(.send(owner, .request(operation.request))) }
    }

    /// Handles an owner's unread counts.
    mutating func unreadAnswered(
        _ token: GatewayToken, by owner: NodeID, _ reported: [GatewayReply.Unread], now: Instant,
        into actions: inout [ShardAction]
    ) {
        answered(token, by: owner, now: now, into: &actions) { $0.merge(reported) }
    }

    /// Handles an owner's report on the progress of a group's members.
    mutating func readersAnswered(
        _ token: GatewayToken, by owner: NodeID, _ reported: [GroupReader], now: Instant,
        into actions: inout [ShardAction]
    ) {
        answered(token, by: owner, now: now, into: &actions) { $0.merge(reported) }
    }

    /// Handles an owner's confirmation that it has erased its side of a conversation.
    mutating func erased(
        _ token: GatewayToken, by owner: NodeID, _ places: [StreamPlace], now: Instant,
        into actions: inout [ShardAction]
    ) {
        answered(token, by: owner, now: now, into: &actions) { $0.merge(places) }
    }

    /// Handles an owner's knowledge of a stream.
    mutating func factsAnswered(
        _ token: GatewayToken, by owner: NodeID, _ facts: GatewayReply.StreamFacts, now: Instant,
        into actions: inout [ShardAction]
    ) {
        answered(token, by: owner, now: now, into: &actions) { $0.facts.merge(facts) }
    }

    mutating func answered(
        _ token: GatewayToken, by owner: NodeID, now: Instant, into actions: inout [ShardAction],
        _ merge: (inout MailboxOperation) -> Void
    ) {
        guard let index = mailboxOperations.index(forKey: token),
            let place = mailboxOperations.values[index].owners.firstIndex(of: owner)
        else { return }
        mailboxOperations.values[index].answered |= 1 << UInt8(place)
        merge(&mailboxOperations.values[index])
        let operation = mailboxOperations.values[index]
        guard operation.owners.isQuorum(operation.answered) else { return }
        mailboxOperations.removeValue(forKey: token)
        decided(operation, now: now, into: &actions)
    }

    private mutating func decided(_ operation: MailboxOperation, now: Instant, into actions: inout [ShardAction]) {
        switch operation.purpose {
        case .unread:
            actions.append(.mailboxAnswer(token: operation.caller, .unread(operation.conversations)))
        case .requests, .streams, .messages:
            requestsDecided(operation, now: now, into: &actions)
        case .readers:
            actions.append(.mailboxAnswer(token: operation.caller, .readers(Array(operation.readers.values))))
        case .held(let name):
            guard operation.facts.exists, name.number <= operation.facts.top else {
                return actions.append(.mailboxAnswer(token: operation.caller, .status(nil)))
            }
            let token = newToken()
            let question = ReplicaRequest.Question(
                token: token, mailbox: name.sender, key: name.key, reader: name.to)
            ask(
                .ask(question), of: name.sender, token,
                .receipts(name, deliveredUpTo: operation.facts.deliveredUpTo), operation.caller, now: now,
                into: &actions)
        case .erasing(let erasing):
            let places = operation.places.map { StreamPlace(key: $0.key, upTo: $0.value) }
            guard let next = erasing.next(after: places) else {
                return actions.append(.mailboxAnswer(token: operation.caller, .erased))
            }
            erase(next, operation.caller, now: now, into: &actions)
        case .receipts(let name, let deliveredUpTo):
            guard name.number > operation.facts.receipt.erasedUpTo else {
                return actions.append(.mailboxAnswer(token: operation.caller, .status(nil)))
            }
            let reader = MessageStatus.Reader(
                name.to, number: name.number, operation.facts.receipt, deliveredUpTo: deliveredUpTo)
            actions.append(.mailboxAnswer(token: operation.caller, .status(.init(readers: [reader]))))
        }
    }

    mutating func tickMailboxes(now: Instant, into actions: inout [ShardAction]) {
        for token in Array(mailboxOperations.keys) {
            guard let operation = mailboxOperations[token] else { continue }
            if now >= operation.deadline {
                mailboxOperations.removeValue(forKey: token)
                actions.append(.mailboxAnswer(token: operation.caller, .unavailable))
            } else if now >= operation.retryAt {
                mailboxOperations[token]?.retryAt = now + GatewayMachine.retryInterval
                for (place, owner) in operation.owners.enumerated()
                where operation.answered & 1 << UInt8(place) == 0 {
                    actions.append(.send(owner, .request(operation.request)))
                }
            }
        }
    }
}
