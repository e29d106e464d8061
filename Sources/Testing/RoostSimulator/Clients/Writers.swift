import RoostCore
import RoostFrames

/// People write to each other and to groups, and repeat what is not `sent`.
struct Writers: Planner {
    private static let thinkMillisecondsMax = 1500

    let agenda: Agenda
    let people: Population
    let sockets: ClientSockets
    let relations: RelationLoad
    let expiry: ExpiryCheck
    let durability: DurabilityCheck
    let groupOrder: GroupOrderCheck

    func produce(_ index: Int) {
        guard people[index].left + people[index].groupLeft > 0, !people[index].outbox.isEmpty else { return }
        if people[index].groupLeft > 0, people[index].left == 0 || random.below(2) == 0 {
            write(index, toGroup: random.below(people[index].groupOutbox.count))
        } else {
            people[index].left -= 1
            let stream = random.below(people[index].outbox.count)
            if !people[index].outbox[stream].isGivenUp { people[index].outbox[stream].produce() }
            pump(index)
        }
        agenda.add(.produce(person: index), inMilliseconds: 1 + random.below(Self.thinkMillisecondsMax))
    }

    /// A person in a scenario has written a message.
    func write(_ index: Int, to recipient: Recipient) {
        guard people[index].revocation == .none else { return }
        switch recipient {
        case .person(let reader):
            guard let stream = people[index].outbox.firstIndex(where: { $0.to == reader }) else { return }
            people[index].left -= 1
            people[index].outbox[stream].produce()
            pump(index)
        case .group(let group):
            if people[index].groupOutbox.indices.contains(group) { write(index, toGroup: group) }
        }
    }

    func writeToEverybody(_ index: Int, by ledger: HomeLedger) {
        for other in 0..<options.people
        where ledger.areNeighbours(people[index].user, people[other].user)
            && people.outbox(index, to: people[other].user) == nil
        {
            people[index].outbox.append(Person.Outbox(to: other))
        }
        for place in people[index].outbox.indices { people[index].outbox[place].produce() }
        for group in groupOrder.groups.indices where groupOrder.membersInTheEnd(of: group).contains(index) {
            people[index].groupOutbox[group].produce()
        }
    }

    // MARK: To people

    /// Writes the next messages to the connection.
    private func pump(_ index: Int) {
        guard case .online(_, let connection) = people[index].link else { return }
        for (stream, to) in people[index].outbox.map(\.to).enumerated() {
            while let (number, isRetry) = people[index].outbox[stream].takeNext() {
                if !isRetry {
                    noteFirstWriting(index, stream: stream, number: number, connection: connection)
                    expiry.noteWritten(number, of: PersonStream(sender: index, reader: to))
                    relations.noteWritten(number, of: PersonStream(sender: index, reader: to))
                }
                let send = ClientFrame.Send(
                    to: people[to].name, stream: Person.streamID, number: number,
                    content: options.content(from: index, to: to, number: number), isRetry: isRetry)
                sockets.send(.send(send), person: index, connection: connection)
            }
        }
    }

    /// A person writes a message to a connection for the first time. If its node must know of another device by then,
    /// that device must get copies from here on.
    private func noteFirstWriting(_ index: Int, stream: Int, number: StreamNumber, connection: Int) {
        let outbox = people[index].outbox[stream]
        guard outbox.copiedFrom == nil, outbox.to != people.first(of: index),
            let known = people[index].knownFromConnection,
            connection >= known
        else { return }
        people[index].outbox[stream].copiedFrom = number
    }

    func resend(_ index: Int, connection: Int, to recipient: Recipient) {
        guard case .online(_, connection) = people[index].link else { return }
        switch recipient {
        case .person(let reader):
            guard let stream = people[index].outbox.firstIndex(where: { $0.to == reader }) else { return }
            people[index].outbox[stream].rewind()
            pump(index)
        case .group(let group):
            people[index].groupOutbox[group].rewind()
            pumpGroups(index)
        }
    }

    /// Sends all messages again that are not `sent`, on a new connection.
    func resendToPeople(_ index: Int) {
        for stream in people[index].outbox.indices { people[index].outbox[stream].rewind() }
        pump(index)
    }

    func hearSent(to: Address, stream id: StreamID, upTo: StreamNumber, person: Int) {
        if let group = groupOrder.place(of: to) {
            guard people[person].groupOutbox.indices.contains(group), id == Person.streamID else { return }
            return people[person].groupOutbox[group].sentUpTo = max(people[person].groupOutbox[group].sentUpTo, upTo)
        }
        guard let stream = people.outbox(person, to: to), id == Person.streamID else {
            return violate(.delivery, "\(people[person].name) got a frame about a stream that it does not have")
        }
        if upTo > people[person].outbox[stream].written {
            violate(.sentDurable, "\(people[person].name) got `sent` for \(upTo), which it never sent")
        }
        people[person].outbox[stream].sentUpTo = max(people[person].outbox[stream].sentUpTo, upTo)
    }

    /// Receipts may be lost with a link. A client that lacks one sends a `query`.
    func query(_ person: Int, connection: Int) {
        guard case .online(_, connection) = people[person].link else { return }
        for stream in people[person].outbox where stream.deliveredUpTo < stream.sentUpTo {
            let query = ClientFrame.query(id: 1, to: people[stream.to].name, stream: Person.streamID)
            sockets.send(query, person: person, connection: connection)
        }
        agenda.add(.ask(person: person, connection: connection), at: now + .seconds(5))
    }

    /// An accepted loss deleted what the owners knew of this stream.
    private func giveUp(_ person: Int, to: Int) {
        for stream in people[person].outbox.indices where people[person].outbox[stream].to == to {
            people[person].outbox[stream].isGivenUp = true
            people[person].outbox[stream].produced = people[person].outbox[stream].sentUpTo
        }
    }

    func refused(_ error: ErrorFrame, person: Int, connection: Int) {
        if let group = Address(error.to).flatMap(groupOrder.place(of:)) {
            return refusedByGroup(group, error, person: person, connection: connection)
        }
        switch error.code {
        case .unavailable, .overloaded, .tooManyUnsent, .sequenceGap, .givenUp, .mailboxFull, .diskFull:
            guard let to = people.firstIndex(where: { $0.name == error.to }) else { return }
            if error.code == .sequenceGap, let stream = people[person].outbox.first(where: { $0.to == to }),
                error.expected <= stream.sentUpTo, error.number == stream.sentUpTo.next
            {
                if durability.hasLostMajority(error.to) { return giveUp(person, to: to) }
                return violate(
                    .clientRules,
                    "\(people[person].name) has \(stream.sentUpTo) sent; the node expects \(error.expected)")
            }
            guard let stream = people[person].outbox.firstIndex(where: { $0.to == to && !$0.isPausing }) else { return }
            people[person].outbox[stream].isPausing = true
            agenda.add(
                .resend(person: person, connection: connection, to: .person(to)), inMilliseconds: 50 + random.below(500)
            )
        case .sessionReplaced, .deviceRemoved, .accountDisabled, .unauthenticated:
            break
        case .badAck where durability.hasLostMajority(people[person].name):
            // The remaining owner does not know what this device had stored.
            break
        case .badAck where people[person].unsentReads.contains(error.number):
            break
        case .sequenceReused where durability.hasLostMajority(error.to):
            guard let to = people.firstIndex(where: { $0.name == error.to }) else { return }
            giveUp(person, to: to)
        case .badFrame, .bodyTooLarge, .badUserName, .unknownUser, .badNumber, .sequenceReused, .badAck, .notAMember,
            .notYours, .tooLate, .rateLimited, .tooManyWatched, .staleKeys:
            violate(.clientRules, "\(people[person].name) kept the rules and was refused: \(error.code) \(error.text)")
        }
    }

    // MARK: To groups

    /// Writes a message to a group, whether or not the person is a member.
    private func write(_ index: Int, toGroup group: Int) {
        people[index].groupLeft -= 1
        people[index].groupOutbox[group].produce()
        pumpGroups(index)
    }

    /// Writes the next messages to the connection.
    private func pumpGroups(_ index: Int) {
        guard case .online(_, let connection) = people[index].link else { return }
        for group in people[index].groupOutbox.indices {
            while let (number, isRetry) = people[index].groupOutbox[group].takeNext() {
                let message = GroupOrderCheck.Message(author: index, stream: Person.streamID, number: number)
                groupOrder.noteWritten(message, to: group)
                let send = ClientFrame.Send(
                    to: groupOrder.groups[group].address.text, stream: Person.streamID, number: number,
                    body: GroupOrderCheck.body(group: group, message), isRetry: isRetry)
                sockets.send(.send(send), person: index, connection: connection)
            }
        }
    }

    /// Sends all messages again that are not `sent`, on this connection or a new one.
    func resendToGroups(_ index: Int) {
        for place in people[index].groupOutbox.indices { people[index].groupOutbox[place].rewind() }
        pumpGroups(index)
    }

    /// A message to a group was refused.
    private func refusedByGroup(_ group: Int, _ error: ErrorFrame, person: Int, connection: Int) {
        guard people[person].groupOutbox.indices.contains(group), error.stream == Person.streamID else { return }
        switch error.code {
        case .notAMember:
            groupOrder.noteRefused(.init(author: person, stream: error.stream, number: error.number), by: group)
            // The person drops the messages that are not `sent`, and uses their numbers for the next ones.
            let sent: StreamNumber = people[person].groupOutbox[group].sentUpTo
            (people[person].groupOutbox[group].produced, people[person].groupOutbox[group].next) = (sent, sent.next)
            return people[person].groupOutbox[group].refusals += 1
        case .unavailable, .overloaded, .tooManyUnsent, .sequenceGap, .givenUp, .mailboxFull, .diskFull:
            break
        case .sessionReplaced, .deviceRemoved, .unauthenticated:
            return
        case .badFrame, .bodyTooLarge, .badUserName, .unknownUser, .badNumber, .sequenceReused, .badAck, .notYours,
            .tooLate, .accountDisabled, .rateLimited, .tooManyWatched, .staleKeys:
            return violate(
                .clientRules, "\(people[person].name) kept the rules and was refused: \(error.code) \(error.text)")
        }
        guard !people[person].groupOutbox[group].isPausing else { return }
        people[person].groupOutbox[group].isPausing = true
        agenda.add(
            .resend(person: person, connection: connection, to: .group(group)), inMilliseconds: 50 + random.below(500))
    }
}
