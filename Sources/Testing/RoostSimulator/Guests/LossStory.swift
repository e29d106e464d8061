import RoostCore
import RoostFrames
import RoostMailbox
import RoostMessages
import RoostNode
import RoostRegisters
import RoostServerCore

extension Simulation {
    /// Plays the ``LossStory`` after all faults have healed.
    mutating func checkLossStory() {
        var limits = options.mailboxLimits
        (limits.groups.messages, limits.groupAuthor.messages) = (16, 8)
        (limits.strangersGroups.messages, limits.groupStrangers.messages) = (8, 12)
        for node in nodes where node.isUp { node.shard.setMailboxLimits(saboteur.tamper(with: limits)) }
        var story = LossStory(cluster: SimulatedCluster(self))
        story.play()
        self = story.cluster.simulation
        for fault in story.faults { violate(.losses, fault) }
    }
}

/// Guests meet each reason why a message does not reach a person. The author must be told of each.
struct LossStory {
    private struct Guest {
        let connection: Int
        let token: AccessToken

        var user: Address { Address(token.user) }
    }

    /// The name of the guest who deletes the account.
    static let leaver = "leaver"
    /// The stream of all messages to groups.
    static let groupStream = StreamID(1 << 40)

    var cluster: SimulatedCluster
    private(set) var faults: [String] = []
    private var guests = 0
    private var frames: [Int: [ServerFrame]] = [:]

    init(cluster: SimulatedCluster) { self.cluster = cluster }

    mutating func play() {
        beginNewIdentity()
        deleteAccount()
        expireInGroup()
        floodWithGroups()
        expireForHidden()
    }

    private mutating func expireForHidden() {
        guard let author = come("admirer"), let hidden = register("recluse", Privacy(presence: .nobody)) else { return }
        let content = MessageContent(MessageHeader(lifetimeSeconds: 1), body: [1])
        say(.send(.init(to: hidden.user.text, stream: 1, number: 1, content: content)), as: author)
        pass(seconds: 30)
        expect(author, knowsOf: [], lostFor: hidden)
        connect(hidden)
        let key = StreamKey(device: author.token.device, stream: 1)
        for frame in [ClientFrame.ack(key, upTo: 1), .read(from: author.user.text, key, upTo: 1)] {
            say(frame, as: hidden)
        }
        expect(author, knowsOf: [1], lostFor: hidden)
    }

    private mutating func beginNewIdentity() {
        guard let writer = come("writer"), let reader = register("newcomer"),
            let first = ChainEntry(unsigned: 1, isAdded: true, after: ChainEntry.start(of: reader.token.user)),
            let second = ChainEntry(first.bytes.dropLast() + [0])
        else { return faults.append("no identities can be made") }
        let edits: [KeysChange.Edit] = [.append([first], at: 0), .restart(second)]
        for (edit, number) in zip(edits, [1, 2] as [StreamNumber]) {
            change(reader.user.part(PublishedKeys.part), .keys(KeysChange(of: reader.token.user, edit)))
            let send = ClientFrame.Send(
                to: reader.user.text, stream: 1, number: number, content: MessageContent(body: [1]),
                seen: SeenKeys(own: 0, other: 1))
            say(.send(send), as: writer)
        }
        let isTold = frames[writer.connection, default: []].contains {
            if case .error(let error) = $0 { error.code == .staleKeys && error.number == 2 } else { false }
        }
        if !isTold { faults.append("a message for a former identity was not refused") }
    }

    private mutating func deleteAccount() {
        guard let writer = come("mourner"), let reader = register(LossStory.leaver) else { return }
        say(.send(.init(to: reader.user.text, stream: 1, number: 1, body: [1])), as: writer)
        for step in [AccountChange.close, .delete] { change(reader.user, .account(step)) }
        expect(writer, knowsOf: [1], lostFor: reader)
    }

    private mutating func expireInGroup() {
        guard let author = come("author"), let shown = register("shown"),
            let hidden = register("hidden", Privacy(presence: .nobody))
        else { return }
        let group = makeGroup(of: author, with: [shown, hidden])
        write(1, in: group, as: author, lifetimeSeconds: 1)
        pass(seconds: 30)
        expect(author, knowsOf: [1], lostFor: shown)
        expect(author, knowsOf: [], lostFor: hidden)
        connect(hidden)
        let key = StreamKey.ofGroup(group, since: 1)
        for frame in [ClientFrame.ack(key, upTo: 2), .read(from: group.text, key, upTo: 2)] { say(frame, as: hidden) }
        expect(author, knowsOf: [1], lostFor: hidden)
    }

    private mutating func floodWithGroups() {
        guard let reader = register("flooded"), let contact = come("contact") else { return }
        change(reader.user.part(People.part), .people(.add(contact.token.user, .contacts)))
        for index in 1...3 {
            guard let stranger = come("stranger-\(index)") else { return }
            let group = makeGroup(of: stranger, with: [reader])
            for number in 1...StreamNumber(7) { write(number, in: group, as: stranger) }
            if index == 3 { expect(stranger, knowsOf: Array(1...StreamNumber(7)), lostFor: reader) }
        }
        write(1, in: makeGroup(of: contact, with: [reader]), as: contact)
        expect(contact, knowsOf: [], lostFor: reader)
    }

    // MARK: Steps

    private mutating func register(_ text: String, _ privacy: Privacy = Privacy()) -> Guest? {
        guard let name = UserName(text) else { return nil }
        guests += 1
        let secret = [UInt8](repeating: 1, count: AccessToken.secretBytes)
        let token = AccessToken(user: name, device: DeviceID(UInt64(2 * guests + 1)), secret: secret)
        change(Address(name), .account(.create(AccountLoad.account(of: token, salt: 9, privacy))))
        return Guest(connection: guests, token: token)
    }

    private mutating func come(_ name: String) -> Guest? {
        guard let guest = register(name) else { return nil }
        connect(guest)
        return guest
    }

    private mutating func connect(_ guest: Guest) {
        if !cluster.open(guest.connection, token: guest.token) { faults.append("\(guest.user) finds no node") }
        say(.hello(.init()), as: guest)
    }

    private mutating func makeGroup(of author: Guest, with others: [Guest]) -> Address {
        let group = Address(group: GroupID(UInt64(author.connection) << 8))
        switch Group.create(by: author.user, name: "story", with: others.map(\.user), id: 1, at: 1) {
        case .success(let list): change(group, .group(.create(list)))
        case .failure: faults.append("\(group) cannot be made")
        }
        pass(seconds: 3)
        return group
    }

    private mutating func write(_ number: StreamNumber, in group: Address, as guest: Guest, lifetimeSeconds: UInt32 = 0)
    {
        let content = MessageContent(MessageHeader(lifetimeSeconds: lifetimeSeconds), body: [1])
        say(.send(.init(to: group.text, stream: LossStory.groupStream, number: number, content: content)), as: guest)
    }

    private mutating func change(_ address: Address, _ change: StoredChange) {
        if case .value = cluster.ask(.change(address, change)) { return }
        faults.append("\(address) was not changed")
    }

    private mutating func say(_ frame: ClientFrame, as guest: Guest) {
        _ = cluster.send([frame], on: guest.connection)
        pass(seconds: 1)
    }

    private mutating func pass(seconds: UInt64) {
        cluster.advance(by: .seconds(seconds))
        for case (let connection, .frame(let frame)) in cluster.takeArrivals() {
            frames[connection, default: []].append(frame)
        }
        // The nodes close a silent connection.
        for connection in frames.keys.sorted() { _ = cluster.send([.ping(nonce: 1)], on: connection) }
    }

    private mutating func expect(_ author: Guest, knowsOf numbers: [StreamNumber], lostFor reader: Guest) {
        pass(seconds: 3)
        var told: Set<StreamNumber> = []
        for case .receipt(let receipt) in frames[author.connection, default: []] where receipt.reader == reader.user {
            told.formUnion(receipt.expired.runs.flatMap { $0.from...$0.upTo })
        }
        guard told.sorted() != numbers else { return }
        faults.append("\(author.user) was told that \(reader.user) lacks \(told.sorted()), not \(numbers)")
    }
}
