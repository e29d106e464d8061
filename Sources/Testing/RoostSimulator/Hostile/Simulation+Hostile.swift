import RoostCore
import RoostFrameCodec
import RoostFrames
import RoostMessages
import RoostNode
import RoostRing

/// Hostile clients next to honest people, who must not notice them: no honest request is refused, no message is lost
/// and nothing false is shown.
extension Simulation {
    private static let hostilePauseMillisecondsMax = 400
    private static let hostileFramesMax = 12

    /// Registers the hostile clients and starts them.
    mutating func planHostileClients() {
        for index in 0..<options.hostileClients {
            guard let name = UserName("hostile-\(index)") else { return violate(.liveness, "no such name") }
            let secret = (0..<AccessToken.secretBytes).map { _ in UInt8(truncatingIfNeeded: hostileRandom.next()) }
            let token = AccessToken(user: name, device: DeviceID(hostileRandom.next() | 1), secret: secret)
            let device = Account.Device(id: token.device, secretHash: token.secretHash, addedAt: 1)
            let account = Account(name: name, password: Simulation.password(salt: 9), devices: [device])
            beginAccountOperation(accounts.plan(Address(name), .create(account)), at: anyNode())
            hostileClients.append(HostileClient(user: Address(name), token: token))
            eventQueue.add(.misbehave(client: index), at: now + .seconds(1))
        }
    }

    func isHostile(_ user: Address) -> Bool { hostileClients.contains { $0.user == user } }

    /// Sends some frames, or disconnects and returns. Hostile clients stop when the faults stop, because in the end all
    /// work must get done.
    mutating func misbehave(_ index: Int) {
        guard isFaulty else { return leave(index) }
        let pause = 1 + hostileRandom.below(Simulation.hostilePauseMillisecondsMax)
        eventQueue.add(.misbehave(client: index), at: now + .milliseconds(UInt64(pause)))
        if hostileRandom.below(40) == 0 { leave(index) }
        guard let link = hostileClients[index].link ?? enter(index), nodes[link.node].incarnation == link.incarnation
        else {
            return hostileClients[index].link = nil
        }
        guard nodes[link.node].isRunning, !nodes[link.node].isPaused else { return }
        if options.gapSeconds > 0, hostileRandom.below(8) == 0 { leaveGap(by: index) }
        let frames = (0...hostileRandom.below(Simulation.hostileFramesMax)).compactMap { _ in
            Simulation.decoded(hostileFrame(by: index))
        }
        let wall = wallClock(link.node)
        for frame in frames {
            trace.note(
                now, .says, UInt64(index), link.token.rawValue, frame.fingerprint,
                saying: "\(hostileClients[index].user) says \(frame)")
        }
        shard(link.node) { machine, now, actions in
            machine.clientSent(frames, session: link.token, now: now, wallTime: wall, into: &actions)
        }
    }

    /// The owners of a person get the second message of a new stream, as if the only disk with the first was lost.
    private mutating func leaveGap(by index: Int) {
        let reader = people[first(of: hostileRandom.below(people.count))].user
        let key = StreamKey(device: hostileClients[index].token.device, stream: StreamID(hostileRandom.next() >> 1))
        let body = MessageContent(body: [7]).bytes
        let batch = ReplicaRequest.Replicate(
            token: 0, recipient: reader, sender: hostileClients[index].user, key: key,
            messages: [.init(number: 2, bodyHash: SHA256.hash64(body), sentAt: 1, isRetry: false, body: body)])
        for node in nodes.indices where !nodes[node].isPaused {
            guard let ring = nodes[node].table, case let slot = ring.slot(of: reader) else { continue }
            let request = ReplicaRequest(slot: slot, version: ring.version(of: slot), kind: .replicate(batch))
            let id = nodes[node].id
            shard(node) { machine, now, actions in
                machine.peerSent(.request(request), from: id, now: now, into: &actions)
            }
        }
    }

    /// The frame after the decoder of the client port, which refuses numbers out of range; `nil` for a refused frame.
    private static func decoded(_ frame: ClientFrame) -> ClientFrame? {
        do throws(WireError) {
            return try ClientFrameCodec.decodeClientFrame(ClientFrameCodec.encode(frame, .proto), .proto)
        } catch {
            return nil
        }
    }

    private mutating func enter(_ index: Int) -> HostileClient.Link? {
        let node = occupants[hostileRandom.below(occupants.count)]
        guard nodes[node].isRunning, nodes[node].hasRing, !nodes[node].isPaused else { return nil }
        var token: GatewayToken = 0
        shard(node) { machine, now, _ in token = machine.clientOpened(bearerToken: nil, now: now) }
        let link = HostileClient.Link(node: node, incarnation: nodes[node].incarnation, token: token)
        hostileClients[index].link = link
        let hello = ClientFrame.hello(
            .init(token: hostileClients[index].token.text, window: hostileRandom.below(2) == 0 ? .max : 1))
        let wall = wallClock(node)
        shard(node) { machine, now, actions in
            machine.clientSent([hello], session: token, now: now, wallTime: wall, into: &actions)
        }
        return link
    }

    private mutating func leave(_ index: Int) {
        guard let link = hostileClients[index].link.take() else { return }
        eventQueue.add(.clientGone(node: link.node, incarnation: link.incarnation, token: link.token), at: now)
    }

    /// A node closes a hostile client's session.
    mutating func closeHostileClient(from node: Int, token: GatewayToken) {
        let incarnation = nodes[node].incarnation
        let link = HostileClient.Link(node: node, incarnation: incarnation, token: token)
        guard let index = hostileClients.firstIndex(where: { $0.link == link }) else { return }
        hostileClients[index].link = nil
        eventQueue.add(.clientGone(node: node, incarnation: incarnation, token: token), at: now)
    }

    // MARK: Sent frames

    private mutating func hostileEdge() -> UInt64 {
        HostileClient.edges[hostileRandom.below(HostileClient.edges.count)]
    }

    private mutating func hostileFrame(by index: Int) -> ClientFrame {
        let place = hostileRandom.below(people.count)
        let name = hostileName(place)
        let device = hostileRandom.below(2) == 0 ? people[place].device : hostileClients[index].token.device
        let stream = hostileRandom.below(3) == 0 ? StreamID(hostileEdge()) : Person.streamID
        let key = StreamKey(device: device, stream: stream)
        let number = StreamNumber(
            unchecked: hostileRandom.below(3) == 0 ? hostileEdge() : UInt64(hostileRandom.below(30)))
        switch hostileRandom.below(10) {
        case 0, 1, 2: return hostileSend(by: index, to: place)
        case 3:
            return .send(.init(to: name, stream: stream, number: number, body: [1], isRetry: number.rawValue % 2 == 0))
        case 4: return .ack(key, upTo: number)
        case 5: return .read(from: name, key, upTo: number)
        case 6:
            return .receiptsKnown([
                StreamReceipt(
                    reader: people[place].user, key: key, deliveredUpTo: number,
                    readUpTo: StreamNumber(unchecked: hostileEdge()))
            ])
        case 7: return .query(id: 1, to: name, stream: stream)
        case 8: return .watch([name, people[place].name])
        default: return .typing(to: name, isRecording: false)
        }
    }

    /// A message that owners accept, for a mailbox that honest people need.
    private mutating func hostileSend(by index: Int, to place: Int) -> ClientFrame {
        let first = first(of: place)
        let number = hostileClients[index].numbers[first, default: 0].next
        hostileClients[index].numbers[first] = number
        let kinds: [MessageHeader.Kind] = [.plain, .plain, .reaction, .erasure]
        let header = MessageHeader(kind: kinds[hostileRandom.below(kinds.count)])
        return .send(
            .init(
                to: people[first].name, stream: HostileClient.streamID, number: number,
                content: MessageContent(header, body: header.kind == .erasure ? [] : [7])))
    }

    /// The name of an honest person, a group, nobody, or something that clients must not address.
    private mutating func hostileName(_ place: Int) -> String {
        switch hostileRandom.below(8) {
        case 0: "nobody-\(hostileRandom.below(100))"
        case 1: "\(people[place].name)/people"
        case 2: groupLoad.groups.first?.address.text ?? ".."
        default: people[place].name
        }
    }

    // MARK: Received frames

    /// A message from a hostile client arrives: the reader stores and acks it like any other, and it fills the window.
    mutating func takeHostile(_ message: ServerFrame.Message, person: Int, connection: Int) {
        if message.key.isCopy {
            violate(.hostile, "\(people[person].name) got a message from \(message.from) that only nodes may send")
        }
        if message.number > people[person].watermarks[message.key] ?? 0 {
            people[person].watermarks[message.key] = message.number
            people[person].inFlight += 1
        }
        checkWindow(of: person)
        acknowledgeLater(message, person: person, connection: connection)
    }

    /// A node answers a hostile client, which must not learn anything that people hide from it.
    mutating func hearHostile(_ frame: ServerFrame, from node: Int, token: GatewayToken) {
        let link = HostileClient.Link(node: node, incarnation: nodes[node].incarnation, token: token)
        guard let index = hostileClients.firstIndex(where: { $0.link == link }) else { return }
        let (name, device) = (hostileClients[index].user, hostileClients[index].token.device)
        switch frame {
        case .error(let error) where error.code == .sequenceGap && error.stream == HostileClient.streamID:
            guard let place = people.firstIndex(where: { $0.name == error.to }) else { return }
            hostileClients[index].numbers[first(of: place)] = max(error.expected, 1).previous
        case .message(let message):
            violate(.hostile, "\(name) got a message of \(message.from), who never wrote to it")
        case .typing(let typing):
            violate(.hostile, "\(name) got a typing notice from \(typing.from), who never typed to it")
        case .presence(let user, let state):
            guard state != .unknown, let place = people.firstIndex(where: { $0.user == user }),
                Simulation.privacy(of: first(of: place)).presence != .everyone
            else { return }
            violate(.hostile, "\(name) was shown \(user), who shows it to contacts at most: \(state)")
        case .receipt(let receipt):
            guard receipt.key.device != device || receipt.readUpTo > 0 else { return }
            violate(.hostile, "\(name) got a receipt that is false or secret: \(receipt)")
        case .welcome, .accepted, .sent, .read, .error, .state, .pong, .drained, .bye, .groupReceipt, .request: break
        }
    }
}
