import RoostCore
import RoostFrames

extension Simulation {
    mutating func serverFrame(_ person: Int, connection: Int, _ frame: ServerFrame) {
        switch people[person].link {
        case .greeting(let node, connection):
            noteReceived(frame, person: person, connection: connection)
            guard case .welcome = frame else { return }
            people[person].link = .online(node: node, connection: connection)
            checkAdmission(of: person, connection: connection)
            for stream in people[person].outbox.indices {
                people[person].outbox[stream].isPausing = false
                people[person].outbox[stream].next = people[person].outbox[stream].sentUpTo.next
            }
            pump(person)
            beginWatching(person, connection: connection)
            resendToGroups(person)
            eventQueue.add(.ask(person: person, connection: connection), at: now + .seconds(5))
        case .online(_, connection):
            noteReceived(frame, person: person, connection: connection)
            hear(frame, person: person, connection: connection)
        case .offline, .greeting, .online:
            break
        }
    }

    private mutating func noteReceived(_ frame: ServerFrame, person: Int, connection: Int) {
        trace.note(
            now, .hears, UInt64(person), UInt64(connection), frame.fingerprint,
            saying: "\(people[person].name) hears \(frame)")
    }

    private mutating func hear(_ frame: ServerFrame, person: Int, connection: Int) {
        switch frame {
        case .sent(let to, let number, let upTo, _):
            if let group = groupLoad.place(of: to) {
                return receivedSent(group, person: person, stream: number, upTo: upTo)
            }
            guard let stream = outbox(person, to: to), number == Person.streamID else {
                return violate(.delivery, "\(people[person].name) got a frame about a stream that it does not have")
            }
            if upTo > people[person].outbox[stream].written {
                violate(.sentDurable, "\(people[person].name) got `sent` for \(upTo), which it never sent")
            }
            people[person].outbox[stream].sentUpTo = max(people[person].outbox[stream].sentUpTo, upTo)
        case .message(let message):
            handle(message, person: person, connection: connection)
        case .receipt(let receipt):
            hear(receipt, person: person, connection: connection)
        case .error(let error):
            refused(error, person: person, connection: connection)
        case .state(let state):
            guard let stream = outbox(person, to: state.to) else { return }
            let key = StreamKey(device: people[person].device, stream: Person.streamID)
            checkRead(state.readUpTo, by: people[person].outbox[stream].to, key: key, shownTo: person)
            people[person].outbox[stream].deliveredUpTo = max(
                people[person].outbox[stream].deliveredUpTo, state.deliveredUpTo)
        case .presence(let user, let state):
            hearPresence(of: user, state, person: person)
        case .groupReceipt(let group, let progress):
            hearGroupReceipt(of: group, progress, person: person)
        case .typing(let typing):
            hearTyping(typing, person: person)
        case .drained:
            people[person].hasDrained = true
            people[person].reportedRead = [:]
            sendReads(person)
        case .welcome, .accepted, .read, .pong, .bye, .request:
            break
        }
    }

    /// The number up to which some device of a stream's reader has stored it.
    func stored(_ person: Int, _ stream: Int) -> StreamNumber {
        let key = people[person].streamKey
        return everyDevice(of: people[person].outbox[stream].to).map {
            reach(people[$0].watermarks[key] ?? 0, key, on: $0)
        }.max() ?? 0
    }

    func outbox(_ person: Int, to: Address) -> Int? {
        people[person].outbox.firstIndex { people[$0.to].user == to }
    }

    private mutating func handle(_ message: ServerFrame.Message, person: Int, connection: Int) {
        if isHostile(message.from) { return takeHostile(message, person: person, connection: connection) }
        let group = groupLoad.place(of: message.from)
        if group == nil { checkUnwanted(message.key, message.number, to: person, connection: connection) }
        guard group.map({ checkGroupDelivery(message, group: $0, to: person) }) ?? checkDelivery(message, to: person)
        else { return }
        let watermark = people[person].watermarks[message.key] ?? 0
        if message.number > watermark {
            people[person].watermarks[message.key] = message.number
            noteUnsent(message.key, message.number, person: person)
            noteStored(message, by: person)
            if group == nil, people[person].first == nil, !message.key.isCopy { people[person].receivedCount += 1 }
            people[person].inFlight += 1
            readLater(person)
        } else {
            // It does not fill the window: the node may know by now that it has been stored before.
            repeated += 1
            readAgain(message.key, message.number, person: person)
        }
        checkWindow(of: person)
        acknowledgeLater(message, person: person, connection: connection)
    }

    mutating func acknowledgeLater(_ message: ServerFrame.Message, person: Int, connection: Int) {
        if people[person].unacknowledged.isEmpty {
            eventQueue.add(
                .acknowledge(person: person, connection: connection),
                at: now + .milliseconds(UInt64(random.below(options.smallWindows > 0 ? 400 : 20))))
        }
        people[person].unacknowledged[message.key] = max(
            people[person].unacknowledged[message.key] ?? 0, message.number)
    }

    mutating func acknowledge(_ person: Int, connection: Int) {
        guard case .online(_, connection) = people[person].link else { return }
        for (key, number) in people[person].unacknowledged.sorted(by: { $0.key < $1.key }) {
            send(.ack(key, upTo: number), person: person, connection: connection)
        }
        people[person].unacknowledged = [:]
        people[person].inFlight = 0
    }

    /// An accepted loss deleted what the owners knew of this stream.
    private mutating func giveUp(_ person: Int, to: Int) {
        for stream in people[person].outbox.indices where people[person].outbox[stream].to == to {
            people[person].outbox[stream].isGivenUp = true
            people[person].outbox[stream].produced = people[person].outbox[stream].sentUpTo
        }
    }

    private mutating func refused(_ error: ErrorFrame, person: Int, connection: Int) {
        if let group = Address(error.to).flatMap(groupLoad.place(of:)) {
            return refusedByGroup(group, error, person: person, connection: connection)
        }
        switch error.code {
        case .unavailable, .overloaded, .tooManyUnsent, .sequenceGap, .givenUp, .mailboxFull, .diskFull:
            guard let to = people.firstIndex(where: { $0.name == error.to }) else { return }
            if error.code == .sequenceGap, let stream = people[person].outbox.first(where: { $0.to == to }),
                error.expected <= stream.sentUpTo, error.number == stream.sentUpTo.next
            {
                if record.withoutMajority.contains(slot(of: error.to)) { return giveUp(person, to: to) }
                return violate(
                    .clientRules,
                    "\(people[person].name) has \(stream.sentUpTo) sent; the node expects \(error.expected)")
            }
            guard let stream = people[person].outbox.firstIndex(where: { $0.to == to && !$0.isPausing }) else { return }
            people[person].outbox[stream].isPausing = true
            eventQueue.add(
                .resend(person: person, connection: connection, to: to),
                at: now + .milliseconds(50 + UInt64(random.below(500))))
        case .sessionReplaced, .deviceRemoved, .accountDisabled, .unauthenticated:
            break
        case .badAck where record.withoutMajority.contains(slot(of: people[person].name)):
            // The remaining owner does not know what this device had stored.
            break
        case .badAck where isUnsentRead(of: error.number, person: person):
            break
        case .sequenceReused where record.withoutMajority.contains(slot(of: error.to)):
            guard let to = people.firstIndex(where: { $0.name == error.to }) else { return }
            giveUp(person, to: to)
        case .badFrame, .bodyTooLarge, .badUserName, .unknownUser, .badNumber, .sequenceReused, .badAck, .notAMember,
            .notYours, .tooLate, .rateLimited, .tooManyWatched, .staleKeys:
            violate(.clientRules, "\(people[person].name) kept the rules and was refused: \(error.code) \(error.text)")
        }
    }
}
