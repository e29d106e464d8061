import RoostCore
import RoostFrames
import RoostMessages
import RoostSimulator

extension ModelNodes {
    mutating func send(_ frames: [ClientFrame], on connection: Int) -> Bool {
        for frame in frames {
            guard let index = connections.firstIndex(where: { $0.id == connection }) else { break }
            let token = connections[index].token
            switch frame {
            case .hello: welcome(index)
            case .send(let send): write(answer(to: send, on: index), to: index)
            case .ack(let key, let upTo): acknowledge(key, upTo: upTo, by: token)
            case .read(let from, let key, let upTo): read(key, from: surely { Address(from) }, upTo: upTo, by: token)
            case .query(let id, let to, let stream):
                let asked = Stream(to: surely { Address(to) }, key: StreamKey(device: token.device, stream: stream))
                let held = StreamNumber(clamping: streams[asked]?.count ?? 0)
                write(
                    .state(.init(id: id, to: asked.to, stream: stream, heldUpTo: held, deliveredUpTo: 0, readUpTo: 0)),
                    to: index)
            case .ping(let nonce): write(.pong(nonce: nonce), to: index)
            case .receiptsKnown, .watch, .typing: break
            }
        }
        return true
    }

    mutating func write(_ frame: ServerFrame, to index: Int) {
        arrivals.append((connections[index].id, .frame(frame)))
    }

    private mutating func welcome(_ index: Int) {
        let token = connections[index].token
        guard devices[Address(token.user)]?.contains(token.device) == true else {
            return arrivals.append((connections.remove(at: index).id, .closed(.unauthenticated)))
        }
        connections[index].isWelcomed = true
        // Some connections reach a node that has not learned of the cluster's version yet.
        let welcome = ServerFrame.Welcome(
            user: Address(token.user), device: token.device, node: "model", window: 64,
            hasLargeGroups: connections[index].id % 4 != 3)
        write(.welcome(welcome), to: index)
        writeReceipts(to: index)
        // A backlog keeps the order within each stream only.
        var backlog = mailboxes[token.device] ?? []
        while let key = backlog.randomElement(using: &random)?.key {
            for message in backlog where message.key == key { write(.message(message), to: index) }
            backlog.removeAll { $0.key == key }
        }
        write(.drained, to: index)
    }

    private mutating func answer(to send: ClientFrame.Send, on index: Int) -> ServerFrame {
        let token = connections[index].token
        let stream = Stream(to: surely { Address(send.to) }, key: StreamKey(device: token.device, stream: send.stream))
        var error = ErrorFrame(.givenUp, "")
        if send.number <= connections[index].refused[stream] ?? .highest {
            connections[index].refused[stream] = nil
            guard let refusal = take(send, stream, on: index) else {
                return .sent(to: stream.to, stream: send.stream, upTo: send.number, sentAt: wall)
            }
            connections[index].refused[stream] = send.number
            error = refusal
        }
        (error.id, error.to, error.stream, error.number) = (send.id, send.to, send.stream, send.number)
        return .error(error)
    }

    /// Stores a message, or returns why not.
    private mutating func take(_ send: ClientFrame.Send, _ stream: Stream, on index: Int) -> ErrorFrame? {
        let author = Address(connections[index].token.user)
        if stream.to.isGroup, groups[stream.to]?.contains(author) != true { return ErrorFrame(.notAMember, "") }
        if !stream.to.isGroup, devices[stream.to]?.isEmpty != false { return ErrorFrame(.unknownUser, "") }
        let isFirst = connections[index].opened.insert(stream).inserted
        if let seen = send.seen, !send.isRetry {
            let current = SeenKeys(own: connections[index].ownKeys, other: isFirst ? version(of: stream.to) : 0)
            if seen.own < current.own || seen.other < current.other {
                connections[index].ownKeys = 0
                return ErrorFrame(.staleKeys, "", seen: current)
            }
        }
        let top = StreamNumber(clamping: streams[stream]?.count ?? 0)
        guard send.number <= top.next else { return ErrorFrame(.sequenceGap, "", expected: top.next) }
        guard send.number > top else {
            // The nodes no longer have a delivered message, so they cannot compare a retry with it.
            let isGone = send.isRetry && receipt(of: stream.to, stream.key)?.deliveredUpTo ?? 0 >= send.number
            return isGone || streams[stream]?[Int(send.number.rawValue) - 1] == send.content
                ? nil : ErrorFrame(.sequenceReused, "")
        }
        let isUnavailable = random.below(100) < unavailablePercent
        if !isUnavailable || random.below(2) == 0 { store(send, stream, from: author) }
        return isUnavailable ? ErrorFrame(.unavailable, "") : nil
    }

    private func version(of address: Address) -> UInt32 {
        guard let keys = address.publishedKeys else { return UInt32(groups[address]?.version.rawValue ?? 0) }
        return UInt32(PublishedKeys.length(stored: registers[keys] ?? []))
    }

    private mutating func store(_ send: ClientFrame.Send, _ stream: Stream, from author: Address) {
        streams[stream, default: []].append(send.content)
        var header = send.content.header
        if header.lifetimeSeconds > 0 { hasLifetimes = true }
        header.origin = MessageOrigin(author: author, to: stream.to, key: stream.key, number: send.number)
        let copy = MessageContent(header, body: send.content.body)
        if let group = groups[stream.to] { return fanOut(copy, in: stream.to, to: group.presentMembers) }
        deliver(send.content, from: author, stream.key, send.number, to: devices[stream.to] ?? [])
        guard stream.to != author else { return }
        deliver(
            copy, from: author, .copy(of: stream.key.device, to: stream.to, stream: send.stream), send.number,
            to: devices[author]?.filter { $0 != stream.key.device } ?? [])
    }

    mutating func fanOut(_ content: MessageContent, in group: Address, to members: [Group.Member]) {
        let number = groupNumbers[group, default: 0].next
        groupNumbers[group] = number
        let (own, rest) = content.forMembers
        for member in members {
            deliver(
                own[member.address] ?? rest, from: group, .ofGroup(group, since: member.since), number,
                to: devices[member.address] ?? [])
        }
    }

    private mutating func deliver(
        _ content: MessageContent, from: Address, _ key: StreamKey, _ number: StreamNumber, to readers: [DeviceID]
    ) {
        let message = ServerFrame.Message(
            from: from, key: key, number: number, content: content, sentAt: wall)
        for reader in readers { mailboxes[reader, default: []].append(message) }
        for index in connections.indices
        where connections[index].isWelcomed && readers.contains(connections[index].token.device) {
            write(.message(message), to: index)
        }
    }

    var wall: WallTime { SimulatedDevice.firstWall + now.since(.zero) }
}
