import RoostCore
import RoostFrames
import RoostMessages
import RoostNode

/// The connections of people.
extension Simulation {

    mutating func connect(_ index: Int) {
        guard people[index].link == .offline, !people[index].isResting else { return }
        let host = people[index].wantedHost.take() ?? host(for: index)
        let node = nodes.occupants[host]
        guard nodes[node].takesClients else { return connectLater(index) }
        let connection: Int = people.connect(index, to: node)
        let token: GatewayToken = open(at: node).token
        nodes[node].sessions[token] = (index, connection)
        nodes[node].tokens[connection] = token
        journal.note(
            .connect, UInt64(index), UInt64(connection), UInt64(node),
            saying: "\(people[index].name) connects to n\(node)")
        let hello = ClientFrame.Hello(token: people[index].token.text, window: people[index].window)
        sockets.send(.hello(hello), person: index, connection: connection)
    }

    mutating func connectLater(_ index: Int) {
        agenda.add(.connect(person: index), inMilliseconds: 100 + random.below(options.awayMilliseconds))
    }

    mutating func breakConnection(_ index: Int) {
        guard let (node, connection) = people[index].link.ends else { return }
        journal.note(
            .disconnect, UInt64(index), UInt64(connection),
            saying: "\(people[index].name) loses its connection to n\(node)")
        people[index].link = .offline
        connectLater(index)
        guard let token = nodes[node].tokens[connection] else { return }
        // The node may notice late: the device may be connected elsewhere while its old session is still open.
        let lag = random.below(3) == 0 ? random.below(20_000) : random.below(5)
        agenda.add(.clientGone(token), on: nodes[node], at: now + .milliseconds(UInt64(lag)))
    }

    /// A node learns that a client's socket is closed.
    mutating func clientGone(_ node: Int, token: GatewayToken) {
        if let session = nodes[node].sessions.removeValue(forKey: token) {
            nodes[node].tokens[session.connection] = nil
        }
        shard(node) { machine, now, actions in machine.clientClosed(session: token, now: now, into: &actions) }
    }

    mutating func clientFrame(_ person: Int, connection: Int, at node: Int, _ frame: ClientFrame) {
        guard let token = nodes[node].tokens[connection], nodes[node].isUp else { return }
        journal.note(
            .says, UInt64(person), UInt64(connection), frame.fingerprint,
            saying: "\(people[person].name) says \(frame)")
        presence.noteTyping(frame, by: person)
        observer?(.clientFrame(nodes[node].shard, session: token, frame, now: clock(node), wallTime: wallClock(node)))
        say([frame], on: nodes.link(to: node, token))
    }

    mutating func sendToClient(_ frame: ServerFrame, from node: Int, token: GatewayToken) {
        guard let (person, connection) = nodes[node].sessions[token] else {
            sendToGuest(frame, nodes.link(to: node, token))
            return hostile.hear(frame, on: nodes.link(to: node, token))
        }
        if case .sent(let to, let stream, let upTo, _) = frame {
            if let group = groupOrder.place(of: to) {
                groupOrder.groupSent(group, by: person, stream: stream, upTo: upTo)
            } else {
                durability.checkSent(by: person, to: to, upTo: upTo, at: node)
            }
        }
        agenda.add(
            .serverFrame(person: person, connection: connection, frame), at: sockets.arrival(atClient: connection))
    }

    mutating func closeClient(from node: Int, token: GatewayToken, _ code: CloseCode) {
        guard let (person, connection) = nodes[node].sessions.removeValue(forKey: token) else {
            closeGuest(nodes.link(to: node, token), code)
            return hostile.closed(nodes.link(to: node, token))
        }
        nodes[node].tokens[connection] = nil
        let arrival = sockets.arrival(atClient: connection)
        agenda.add(.serverClosed(person: person, connection: connection, code), at: arrival)
        // The shell learns later that the socket is closed, as in production.
        agenda.add(.clientGone(token), on: nodes[node], at: arrival)
    }

    mutating func serverClosed(_ person: Int, connection: Int, _ code: CloseCode) {
        guard people[person].link.ends?.connection == connection else { return }
        journal.note(
            .closed, UInt64(person), UInt64(connection), UInt64(code.rawValue),
            saying: "\(people[person].name) is closed: \(code)")
        people[person].link = .offline
        if code == .unauthenticated, people[person].revocation == .none {
            violate(.clientRules, "\(people[person].name) could not log in with its own token")
        }
        connectLater(person)
    }
}
