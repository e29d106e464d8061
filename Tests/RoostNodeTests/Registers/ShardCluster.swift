import RoostConsensus
import RoostCore
import RoostNode
import RoostRing
import RoostSession
import Testing

/// A few nodes that own everything together. Their logs write at once, and their links can be cut. Clients communicate
/// through them. Every request is answered before the next one, unless a link is cut.
struct ShardCluster {
    private(set) var shards: [NodeID: ShardMachine] = [:]
    let nodes: [NodeID]
    private var cut: Set<NodeID> = []
    private var now = Instant.zero + .seconds(1000)
    private var bodies: [NodeID: [LogLocation: [UInt8]]] = [:]
    private var appended: UInt32 = 0
    private var nextRequest: UInt64 = 1
    private var answers: [UInt64: RegisterAnswer] = [:]
    private var mailboxAnswers: [UInt64: MailboxAnswer] = [:]
    /// The log of each node, in order.
    private(set) var logged: [NodeID: [(record: LogRecord, location: LogLocation)]] = [:]
    /// The wall clock of all nodes.
    var wallTime: WallTime = 1_700_000_000_000
    /// How far each node's clock is ahead of that. Empty if clocks are not read while time passes.
    var leads: [UInt64] = []
    private let ring: RingTable
    /// The frames sent to each session.
    private var reported: [GatewayToken: [ServerFrame]] = [:]
    private var closed: [GatewayToken: CloseCode] = [:]

    /// A connected client.
    struct Client {
        let session: GatewayToken
        let node: NodeID
    }

    init(nodes count: Int, device: Rate? = nil, account: Rate? = nil, unknownRecipients: Rate? = nil) throws {
        nodes = (1...count).map { UniqueID(high: 1, low: UInt64($0)) }
        let members = nodes.enumerated().map { index, node in
            Member(
                id: node, name: "n\(index + 1)", zone: "z\(index + 1)", address: "a:\(index + 1)",
                clientAddress: "c:\(index + 1)")
        }
        ring = RingTable(try EpochRecord.first(clusterID: UniqueID(high: 3, low: 3), members: members))
        for node in nodes {
            var shard = ShardMachine(node: node, nodeName: "n", shard: 0, random: SeededRandom(seed: node.low))
            var actions: [ShardAction] = []
            shard.limitSends(device: device, account: account, unknownRecipients: unknownRecipients)
            shard.ringAdopted(ring, now: now, into: &actions)
            shards[node] = shard
            bodies[node] = [:]
        }
    }

    // MARK: Events

    private mutating func act(at node: NodeID, _ event: (inout ShardMachine, Instant, inout [ShardAction]) -> Void) {
        var queue: [(node: NodeID, action: ShardAction)] = []
        func deliverEvent(_ node: NodeID, _ event: (inout ShardMachine, Instant, inout [ShardAction]) -> Void) {
            var actions: [ShardAction] = []
            let now = now
            shards[node].map { shard in
                var shard = shard
                event(&shard, now, &actions)
                shards[node] = shard
            }
            queue.append(contentsOf: actions.map { (node, $0) })
        }
        deliverEvent(node, event)
        while !queue.isEmpty {
            let (node, action) = queue.removeFirst()
            switch action {
            case .send(let peer, let message):
                guard peer == node || !cut.contains(peer) && !cut.contains(node) else { continue }
                deliverEvent(peer) { $0.peerSent(message, from: node, now: $1, into: &$2) }
            case .append(let records, _, let token):
                let places = records.map { record in
                    appended += 1
                    let place = LogLocation(segment: 1, blockOffset: appended, index: 0)
                    bodies[node]?[place] = record.body
                    logged[node, default: []].append((record, place))
                    return place
                }
                deliverEvent(node) { $0.appended(token, locations: places, now: $1, into: &$2) }
            case .read(let places, let token):
                let found = places.map { bodies[node]?[$0] }
                deliverEvent(node) { $0.read(token, bodies: found, now: $1, into: &$2) }
            case .frame(let session, let frame): reported[session, default: []].append(frame)
            case .close(let session, let code): closed[session] = code
            case .registerAnswer(let token, let answer): answers[token] = answer
            case .mailboxAnswer(let token, let answer): mailboxAnswers[token] = answer
            case .freed, .cleaned, .merged, .restored, .lost: break
            }
        }
    }

    /// Stops a node and restarts it from its log. Its clients are gone.
    mutating func restart(_ index: Int) throws {
        let node = nodes[index]
        var shard = ShardMachine(node: node, nodeName: "n", shard: 0, random: SeededRandom(seed: node.low + 100))
        for (record, location) in logged[node] ?? [] {
            try shard.replay(
                slot: record.slot, kind: record.kind, head: record.head, bodyBytes: record.body.count, at: location)
        }
        shards[node] = shard
        act(at: node) { $0.replayed(into: &$2) }
        let ring = ring
        act(at: node) { $0.ringAdopted(ring, now: $1, into: &$2) }
        for peer in nodes where peer != node { act(at: peer) { $0.nodeRestarted(node, now: $1, into: &$2) } }
    }

    /// Sets on all nodes after how many days idle devices are removed.
    mutating func setDeviceIdleDays(_ days: Int) {
        for node in nodes { act(at: node) { shard, _, _ in shard.setDeviceIdleDays(days) } }
    }

    /// Cuts a node off from the others, or connects it again.
    mutating func setCut(_ isCut: Bool, _ index: Int) {
        if isCut { cut.insert(nodes[index]) } else { cut.remove(nodes[index]) }
    }

    /// Restores all links, so that nodes that missed something compare their data.
    mutating func link() {
        for node in nodes {
            for peer in nodes where peer != node { act(at: node) { $0.nodeReachable(peer, now: $1, into: &$2) } }
        }
    }

    /// Restores the links from one node to the others, without waiting for the comparison to finish.
    mutating func stand(_ index: Int) {
        let node = nodes[index]
        for peer in nodes where peer != node {
            act(at: node) { $0.nodeReachable(peer, now: $1, into: &$2) }
        }
    }

    /// Restores the link between two nodes, and waits until they have compared their data.
    mutating func compare(_ index: Int, with other: Int) {
        let (node, peer) = (nodes[index], nodes[other])
        act(at: node) { $0.nodeReachable(peer, now: $1, into: &$2) }
        wait(milliseconds: 5000)
    }

    /// Lets time pass, so that unanswered requests are repeated.
    mutating func wait(milliseconds: UInt64, at fixed: WallTime = 0) {
        let end = now + .milliseconds(milliseconds)
        while now < end {
            now = now + .milliseconds(100)
            if !leads.isEmpty { wallTime = wallTime + .milliseconds(100) }
            for (index, node) in nodes.enumerated() {
                let wall = leads.isEmpty ? fixed : wallTime + .milliseconds(leads[index])
                act(at: node) { $0.timerFired(now: $1, wallTime: wall, into: &$2) }
            }
        }
    }

    // MARK: Registers

    mutating func ask(_ request: RegisterRequest, at index: Int = 0) -> RegisterAnswer? {
        let token = nextRequest
        nextRequest += 1
        act(at: nodes[index]) { $0.registerRequested(request, token: token, now: $1, into: &$2) }
        if answers[token] == nil { wait(milliseconds: 2000) }
        return answers[token]
    }

    /// Makes a change that must succeed.
    mutating func change(_ name: UserName, _ change: AccountChange) {
        guard case .value = ask(.change(Address(name), .account(change))) else {
            Issue.record("\(change) of \(name) was not made")
            return
        }
    }

    mutating func change(_ name: UserName, _ change: PeopleChange) {
        guard case .value = ask(.change(Address(name).part(People.part), .people(change))) else {
            Issue.record("\(change) of \(name) was not made")
            return
        }
    }

    /// Asks a question about mailboxes.
    mutating func ask(_ request: MailboxRequest, at index: Int = 0) -> MailboxAnswer? {
        let token = nextRequest
        nextRequest += 1
        act(at: nodes[index]) { $0.mailboxRequested(request, token: token, now: $1, into: &$2) }
        if mailboxAnswers[token] == nil { wait(milliseconds: 6000) }
        return mailboxAnswers[token]
    }

    // MARK: People

    static func token(_ name: UserName, _ device: DeviceID) -> AccessToken {
        AccessToken(user: name, device: device, secret: [UInt8](repeating: UInt8(device.rawValue), count: 32))
    }

    /// Creates an account with these devices.
    mutating func createUser(_ text: String, devices: [DeviceID]) throws -> UserName {
        let name = try #require(UserName(text))
        change(name, .create(Account(name: name, password: .none)))
        for device in devices {
            let hash = ShardCluster.token(name, device).secretHash
            change(name, .putDevice(.init(id: device, secretHash: hash, addedAt: 1)))
        }
        return name
    }

    /// Connects a device. `window` is the maximum number of unacked messages; 0 for the default.
    mutating func connect(_ name: UserName, _ device: DeviceID, at index: Int = 0, window: Int = 0) -> Client {
        let node = nodes[index]
        var session: GatewayToken = 0
        act(at: node) { shard, now, _ in session = shard.clientOpened(bearerToken: nil, now: now) }
        let client = Client(session: session, node: node)
        say(.hello(.init(token: ShardCluster.token(name, device).text, window: window)), client)
        return client
    }

    /// Sends a frame. An ack or a read comes after a pause, so that it does not wait in the gateway's basket.
    mutating func say(_ frame: ClientFrame, _ client: Client) {
        switch frame {
        case .ack, .read: now = now + .milliseconds(40)
        default: break
        }
        let lead = nodes.firstIndex(of: client.node).flatMap { leads.isEmpty ? nil : leads[$0] } ?? 0
        let wall = wallTime + .milliseconds(lead)
        act(at: client.node) {
            $0.clientSent([frame], session: client.session, now: $1, wallTime: wall, into: &$2)
        }
    }

    /// Passes a reply from one node to a client's node, as if the first one had sent it. `session` defaults to the
    /// client's.
    mutating func reply(_ kind: GatewayReply.Kind, by index: Int, to client: Client, session: GatewayToken? = nil) {
        let peer = nodes[index]
        let reply = GatewayReply(token: session ?? client.session, kind: kind)
        act(at: client.node) { $0.peerSent(.reply(reply), from: peer, now: $1, into: &$2) }
    }

    /// Disconnects a client.
    mutating func leave(_ client: Client) {
        act(at: client.node) { $0.clientClosed(session: client.session, now: $1, into: &$2) }
    }

    mutating func send(_ number: StreamNumber, to: String, from client: Client, isRetry: Bool = false) {
        let content = MessageContent(MessageHeader(), body: [UInt8(number.rawValue)])
        say(.send(.init(to: to, stream: 1, number: number, content: content, isRetry: isRetry)), client)
    }

    // MARK: Received frames

    /// The frames that a client has received since the last call.
    mutating func receivedWithTimes(_ client: Client) -> [ServerFrame] {
        defer { reported[client.session] = [] }
        return reported[client.session] ?? []
    }

    /// The same, without the times in `sent` frames.
    mutating func received(_ client: Client) -> [ServerFrame] {
        receivedWithTimes(client).map { frame in
            guard case .sent(let to, let stream, let upTo, _) = frame else { return frame }
            return .sent(to: to, stream: stream, upTo: upTo)
        }
    }

    /// The numbers of the messages that arrived since the last call.
    mutating func messages(_ client: Client) -> [StreamNumber] {
        received(client).compactMap { frame in
            if case .message(let message) = frame { return message.number }
            return nil
        }
    }

    /// The codes of the errors that arrived since the last call.
    mutating func errors(_ client: Client) -> [ErrorCode] {
        received(client).compactMap { frame in
            if case .error(let error) = frame { return error.code }
            return nil
        }
    }

    /// The receipts that arrived since the last call.
    mutating func receipts(_ client: Client) -> [StreamReceipt] {
        received(client).compactMap { frame in
            if case .receipt(let receipt) = frame { return receipt }
            return nil
        }
    }

    func closeCode(_ client: Client) -> CloseCode? {
        closed[client.session]
    }

    /// Bytes of the waiting messages on a node.
    func pendingBytes(_ index: Int) -> Int { shards[nodes[index]]?.counts.pendingBytes ?? 0 }

    /// Number of waiting messages on each node.
    var pending: [Int] { nodes.map { shards[$0]?.counts.pendingMessages ?? 0 } }
}
