import RoostCore
import RoostFrameCodec
import RoostFrames
import RoostMessages

/// Hostile clients next to honest people, who must not notice them: no honest request is refused, no message is lost
/// and nothing false is shown.
final class HostileLoad: Planner {
    private static let hostilePauseMillisecondsMax = 400
    private static let hostileFramesMax = 12

    let agenda: Agenda
    private let people: Population
    private let nodes: NodeSet
    private let accounts: AccountLoad
    private let groupOrder: GroupOrderCheck
    private var hostileRandom: SeededRandom
    private var hostileClients: [HostileClient] = []

    init(agenda: Agenda, people: Population, nodes: NodeSet, accounts: AccountLoad, groupOrder: GroupOrderCheck) {
        (self.agenda, self.people, self.nodes) = (agenda, people, nodes)
        (self.accounts, self.groupOrder) = (accounts, groupOrder)
        hostileRandom = SeededRandom(seed: agenda.seed ^ 0x8057_11E)
    }

    func register(_ index: Int) -> Errand? {
        guard let name = UserName("hostile-\(index)") else { preconditionFailure("no such name") }
        let token = AccessToken(user: name, random: &hostileRandom)
        let account: Account = AccountLoad.account(of: token, salt: 9)
        hostileClients.append(HostileClient(user: Address(name), token: token))
        people.append(hostile: Address(name))
        return accounts.ask(accounts.plan(Address(name), .create(account)), at: agenda.anyNode())
    }

    /// Begins a turn of a client, which sometimes disconnects. Returns false when the faults have stopped, because in
    /// the end all work must get done.
    func beginTurn(of index: Int) -> Bool {
        if isFaulty {
            agenda.add(
                .misbehave(client: index), inMilliseconds: 1 + hostileRandom.below(Self.hostilePauseMillisecondsMax))
        }
        if !isFaulty || hostileRandom.below(40) == 0 { leave(index) }
        return isFaulty
    }

    func session(of index: Int) -> HostileClient.Link? { hostileClients[index].link }

    func forgetSession(of index: Int) { hostileClients[index].link = nil }

    /// The node at which a client opens a session; `nil` if it does not answer.
    func chooseNode() -> Int? {
        let node: Int = nodes.occupants[hostileRandom.below(options.machines)]
        return nodes[node].takesClients ? node : nil
    }

    /// A client has a new session. Returns its first frame.
    func opened(_ link: HostileClient.Link, by index: Int) -> ClientFrame {
        hostileClients[index].link = link
        return .hello(.init(token: hostileClients[index].token.text, window: hostileRandom.below(2) == 0 ? .max : 1))
    }

    private func leave(_ index: Int) {
        guard let link = hostileClients[index].link.take() else { return }
        agenda.add(.process(node: link.node, incarnation: link.incarnation, .clientGone(link.token)), at: now)
    }

    /// A node closes a session, which may be a hostile client's.
    func closed(_ link: HostileClient.Link) {
        if let index = hostileClients.firstIndex(where: { $0.link == link }) { leave(index) }
    }

    /// A node answers in a session, which may be a hostile client's.
    func hear(_ frame: ServerFrame, on link: HostileClient.Link) {
        guard let index = hostileClients.firstIndex(where: { $0.link == link }) else { return }
        violate(.hostile, ifAny: HostileCheck.fault(in: frame, for: hostileClients[index].token, among: people))
        guard case .error(let error) = frame, error.code == .sequenceGap, error.stream == HostileClient.streamID,
            let place = people.firstIndex(where: { $0.name == error.to })
        else { return }
        hostileClients[index].numbers[people.first(of: place)] = max(error.expected, 1).previous
    }

    // MARK: Sent frames

    /// Sometimes, the second message of a new stream for a person's owners, as if the only disk with the first was
    /// lost.
    func gap(by index: Int) -> ReplicaRequest.Replicate? {
        guard options.gapSeconds > 0, hostileRandom.below(8) == 0 else { return nil }
        let reader = people[people.first(of: hostileRandom.below(people.count))].user
        let key = StreamKey(device: hostileClients[index].token.device, stream: StreamID(hostileRandom.next() >> 1))
        let body = MessageContent(body: [7]).bytes
        return ReplicaRequest.Replicate(
            token: 0, recipient: reader, sender: hostileClients[index].user, key: key,
            messages: [.init(number: 2, bodyHash: SHA256.hash64(body), sentAt: 1, isRetry: false, body: body)])
    }

    func frames(by index: Int, on link: HostileClient.Link) -> [ClientFrame] {
        (0...hostileRandom.below(Self.hostileFramesMax)).compactMap { _ in
            guard let frame = Self.decoded(hostileFrame(by: index)) else { return nil }
            journal.note(
                .says, UInt64(index), link.token.rawValue, frame.fingerprint,
                saying: "\(hostileClients[index].user) says \(frame)")
            return frame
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

    private func hostileEdge() -> UInt64 { HostileClient.edges[hostileRandom.below(HostileClient.edges.count)] }

    private func hostileFrame(by index: Int) -> ClientFrame {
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
    private func hostileSend(by index: Int, to place: Int) -> ClientFrame {
        let first = people.first(of: place)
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
    private func hostileName(_ place: Int) -> String {
        switch hostileRandom.below(8) {
        case 0: "nobody-\(hostileRandom.below(100))"
        case 1: "\(people[place].name)/people"
        case 2: groupOrder.groups.first?.address.text ?? ".."
        default: people[place].name
        }
    }
}
