import RoostCore
import RoostFrames

extension Simulation {
    mutating func serverFrame(_ person: Int, connection: Int, _ frame: ServerFrame) {
        guard people[person].link.ends?.connection == connection else { return }
        journal.note(
            .hears, UInt64(person), UInt64(connection), frame.fingerprint,
            saying: "\(people[person].name) hears \(frame)")
        guard case .greeting(let node, _) = people[person].link else {
            return hear(frame, person: person, connection: connection)
        }
        guard case .welcome = frame else { return }
        people[person].link = .online(node: node, connection: connection)
        delivery.checkAdmission(of: person, connection: connection)
        writers.resendToPeople(person)
        presence.beginWatching(person)
        let watched: [String] =
            people[person].watches.map { people[$0].name } + groupOrder.groups.map(\.address.text)
        sockets.send(.watch(watched), person: person, connection: connection)
        writers.resendToGroups(person)
        agenda.add(.ask(person: person, connection: connection), at: now + .seconds(5))
    }

    private mutating func hear(_ frame: ServerFrame, person: Int, connection: Int) {
        switch frame {
        case .sent(let to, let stream, let upTo, _):
            writers.hearSent(to: to, stream: stream, upTo: upTo, person: person)
        case .message(let message):
            handle(message, person: person, connection: connection)
        case .receipt(let receipt):
            hear(receipt, person: person, connection: connection)
        case .error(let error):
            writers.refused(error, person: person, connection: connection)
        case .state(let state):
            guard let stream = people.outbox(person, to: state.to) else { return }
            receipts.checkRead(
                state.readUpTo, by: people[person].outbox[stream].to, key: people[person].streamKey, shownTo: person)
            people[person].outbox[stream].note(deliveredUpTo: state.deliveredUpTo)
        case .presence(let user, let state):
            presence.hearPresence(of: user, state, person: person)
        case .groupReceipt(let group, let progress):
            presence.hearGroupReceipt(of: group, progress, person: person)
        case .typing(let typing):
            presence.hearTyping(typing, person: person)
        case .drained:
            readers.drained(person)
        case .welcome, .accepted, .read, .pong, .bye, .request:
            break
        }
    }

    private mutating func handle(_ message: ServerFrame.Message, person: Int, connection: Int) {
        if people.isHostile(message.from) {
            if message.key.isCopy {
                violate(.hostile, "\(people[person].name) got a message from \(message.from) that only nodes may send")
            }
            _ = readers.store(message, person: person)
        } else {
            let group: Int? = groupOrder.place(of: message.from)
            if group == nil { consent.checkUnwanted(message.key, message.number, to: person, connection: connection) }
            let isRight: Bool? = group.map {
                groupOrder.checkGroupDelivery(message, group: $0, to: person, mayBeRewound: nodes.isRewound)
            }
            guard isRight ?? delivery.checkDelivery(message, to: person) else { return }
            if readers.take(message, person: person, isOfGroup: group != nil) { expiry.noteStored(message, by: person) }
        }
        wire.checkWindow(of: people[person])
        readers.acknowledgeLater(message, person: person, connection: connection)
    }

    mutating func hear(_ receipt: StreamReceipt, person: Int, connection: Int) {
        guard let (author, stream) = people.outbox(of: receipt, shownTo: person) else { return }
        receipts.check(receipt, by: people[author].outbox[stream].to, shownTo: person)
        if author == person {
            expiry.hearEnded(receipt, author: author, stream: stream)
            people[person].outbox[stream].note(receipt)
        }
        readers.confirmLater(receipt, person: person, connection: connection)
    }
}
