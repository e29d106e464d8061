import RoostConsensus
import RoostCore
import RoostFrames
import RoostMessages
import RoostRegisters
import RoostSimulator

/// A cluster as one value that answers at once. Its registers follow the rules of production.
struct ModelNodes: Nodes, Sendable {
    struct Connection: Sendable {
        let id: Int
        let token: AccessToken
        var isWelcomed = false
        /// The length of the own chain, until the client was told.
        var ownKeys: UInt32 = 0
        /// The streams whose recipient's keys were compared. Like the nodes, the model does this once.
        var opened: Set<Stream> = []
        /// The number that must be sent again before any higher one.
        var refused: [Stream: StreamNumber] = [:]
    }

    struct Stream: Hashable, Sendable {
        let to: Address
        let key: StreamKey
    }

    private(set) var now = Instant.zero
    let violations: [Violation] = []
    let faultySpan = TimeSpan.seconds(0)
    let silenceMax = TimeSpan.seconds(0)
    let canReorder = false
    /// How many of 100 messages and requests get `UNAVAILABLE`. Half of them take effect.
    var unavailablePercent = 0
    var random = SeededRandom(seed: 0)
    var registers: [Address: [UInt8]] = [:]
    var connections: [Connection] = []
    var arrivals: [(connection: Int, arrival: Arrival)] = []
    var streams: [Stream: [MessageContent]] = [:]
    var mailboxes: [DeviceID: [ServerFrame.Message]] = [:]
    private(set) var devices: [Address: [DeviceID]] = [:]
    private(set) var groups: [Address: Group] = [:]
    var groupNumbers: [Address: StreamNumber] = [:]
    var progress: [Progress] = []
    var hasLifetimes = false

    mutating func beginFaults() {}
    mutating func heal() { unavailablePercent = 0 }
    mutating func exactUnread(of user: Address) -> UInt64? { nil }

    mutating func advance(by span: TimeSpan) {
        now = now + span
        if hasLifetimes, span >= .seconds(1) { expire() }
    }

    mutating func open(_ connection: Int, token: AccessToken) -> Bool {
        connections.append(Connection(id: connection, token: token))
        return true
    }

    mutating func close(_ connection: Int) {
        connections.removeAll { $0.id == connection }
    }

    mutating func takeArrivals() -> [(connection: Int, arrival: Arrival)] {
        defer { arrivals = [] }
        return arrivals
    }

    // MARK: Registers

    mutating func ask(_ request: RegisterRequest) -> RegisterAnswer {
        guard random.below(100) < unavailablePercent else { return decide(request) }
        if random.below(2) == 0 { _ = decide(request) }
        return .outcomeUnknown
    }

    private mutating func decide(_ request: RegisterRequest) -> RegisterAnswer {
        let before = registers[request.address] ?? []
        guard case .change(let address, let change) = request else { return .value(before) }
        switch change.apply(to: before) {
        case .keep: return .value(before)
        case .refuse(let reason): return .refused(reason: reason)
        case .write(let value):
            registers[address] = value
            switch change {
            case .account: accountChanged(address, value)
            case .group: groupChanged(address, value)
            case .keys(let change):
                for index in connections.indices where connections[index].token.user == change.user {
                    connections[index].ownKeys = UInt32(PublishedKeys.length(stored: value))
                }
            default: break
            }
            return .value(value)
        }
    }

    private mutating func accountChanged(_ user: Address, _ value: [UInt8]) {
        let listed = surely { try Account(decoding: value) }.devices.map(\.id)
        // A new device gets what waits for the others.
        var waiting: [ServerFrame.Message] = []
        for message in devices[user, default: []].flatMap({ mailboxes[$0, default: []] })
        where !waiting.contains(where: { $0.key == message.key && $0.number == message.number }) {
            waiting.append(message)
        }
        waiting.sort { ($0.key, $0.number) < ($1.key, $1.number) }
        for added in listed where devices[user]?.contains(added) != true { mailboxes[added] = waiting }
        if listed.isEmpty {
            for message in waiting { drop(message, of: user) }
        }
        for removed in devices[user] ?? [] where !listed.contains(removed) {
            mailboxes[removed] = nil
            for connection in connections where connection.token.device == removed {
                arrivals.append((connection.id, .closed(.deviceRemoved)))
                close(connection.id)
            }
        }
        devices[user] = listed
    }

    private mutating func groupChanged(_ address: Address, _ value: [UInt8]) {
        guard let group = Group(stored: value), let event = group.events.last else { return }
        groups[address] = group
        let origin = MessageOrigin(
            author: event.author, to: address, key: .ofGroup(address, since: 0),
            number: StreamNumber(clamping: event.version.rawValue))
        let content = MessageContent(MessageHeader(kind: .groupEvent, origin: origin), body: event.body(in: group))
        fanOut(content, in: address, to: group.audience(ofEvent: event.version))
    }
}
