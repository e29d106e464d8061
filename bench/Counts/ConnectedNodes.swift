import Glibc
import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore

/// The machines of a few nodes, with a log that writes at once and links without latency. alice sends and bob acks, and
/// each is connected to a different node if there are several.
final class ConnectedNodes {
    private let ids: [NodeID]
    private var machines: [ShardMachine]
    private var now = Instant.zero + .seconds(1000)
    private var actions: [ShardAction] = []
    private var messages: [(from: Int, to: Int, PeerMessage)] = []
    private var alice: GatewayToken = 0
    private var bob: GatewayToken = 0
    private var bobsNode = 0
    private var sent: StreamNumber = 0
    private var delivered: StreamNumber = 0
    /// The messages that bob has got and not acked.
    private var unacknowledged: (key: StreamKey, upTo: StreamNumber)?
    private var blockOffset: UInt32 = 0
    private var idle: [GatewayToken] = []
    /// The processor time of each timer event in nanoseconds, while that is measured.
    private var timerSteps: [Int]?

    private static let wall: WallTime = 1_700_000_000_000

    static func record(nodes: Int, islands: Int = 1) throws -> EpochRecord {
        let members = (1...nodes).map { number in
            var member = Member(
                id: UniqueID(high: 1, low: UInt64(number)), name: "n\(number)", zone: "z", address: "a:\(number)",
                clientAddress: "c:\(number)")
            member.island = number % islands
            return member
        }
        return try EpochRecord.first(clusterID: UniqueID(high: 3, low: 3), members: members)
    }

    static func ring(nodes: Int, islands: Int = 1) throws -> RingTable {
        RingTable(try record(nodes: nodes, islands: islands))
    }

    /// Starts the nodes. `idleClients` more people connect to the first one.
    init(nodes: Int, idleClients: Int = 0) throws {
        let ring = try ConnectedNodes.ring(nodes: nodes)
        ids = (1...nodes).map { UniqueID(high: 1, low: UInt64($0)) }
        machines = ids.map { ShardMachine(node: $0, nodeName: "n", shard: 0, random: SeededRandom(seed: $0.low)) }
        bobsNode = nodes - 1
        // No log answers reads here, so every account must stay in memory.
        machines[0].setCache(CachePolicy(accountsMax: CachePolicy().accountsMax + idleClients))
        let idleNames = (0..<idleClients).map { "idle-\($0)" }
        for name in ["alice", "bob"] + idleNames { try SeededAccount(name).replay(into: &machines, of: ring) }
        for node in ids.indices {
            act(node) { machine, now, actions in
                machine.replayed(into: &actions)
                machine.ringAdopted(ring, now: now, into: &actions)
            }
        }
        pass(.seconds(10))
        for name in idleNames {
            idle.append(try connect(name, to: 0))
            // Each minute of reports begins with the login, so logins are spread as they are in real life.
            pass(.milliseconds(1))
        }
        alice = try connect("alice", to: 0)
        bob = try connect("bob", to: bobsNode)
        // The first message opens the stream.
        send(1)
        precondition(delivered == 1, "bob got \(delivered) instead of one message")
    }

    private func connect(_ name: String, to node: Int) throws -> GatewayToken {
        let session = machines[node].clientOpened(bearerToken: nil, now: now)
        say([.hello(.init(token: try SeededAccount(name).token.text))], session, at: node)
        return session
    }

    /// alice sends this many messages at once. When this returns, bob has acked them, alice has got the receipt, and a
    /// millisecond has passed.
    func send(_ count: Int) {
        let frames = (1...count).map { offset in
            ClientFrame.send(.init(to: "bob", stream: 7, number: sent.advanced(by: offset), body: Operation.body))
        }
        sent = sent.advanced(by: count)
        say(frames, alice, at: 0)
        while let (key, upTo) = unacknowledged {
            unacknowledged = nil
            say([.ack(key, upTo: upTo)], bob, at: bobsNode)
        }
        precondition(delivered == sent, "bob got \(delivered) of \(sent) messages")
        pass(.milliseconds(1))
    }

    /// Lets time pass while the clients only show signs of life. Returns the processor time of each timer event with
    /// all that follows from it, in nanoseconds.
    func idle(seconds: Int) -> [Int] {
        timerSteps = []
        for _ in 0..<seconds {
            for session in idle + [alice] { machines[0].clientWasActive(session: session, now: now) }
            pass(.seconds(1))
        }
        precondition(machines[0].counts.sessions > idle.count, "idle clients were disconnected")
        return timerSteps.take() ?? []
    }

    private static var processorTime: Int {
        var time = timespec()
        clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
        return time.tv_sec * 1_000_000_000 + time.tv_nsec
    }

    private func say(_ frames: [ClientFrame], _ session: GatewayToken, at node: Int) {
        act(node) { machine, now, actions in
            machine.clientSent(
                frames, session: session, now: now, wallTime: ConnectedNodes.wall, into: &actions)
        }
    }

    private func pass(_ span: TimeSpan) {
        let end = now + span
        while true {
            var next = Instant.distantFuture
            for node in machines.indices { next = min(next, machines[node].nextDeadline) }
            guard next <= end else { break }
            now = max(now, next)
            for node in machines.indices where machines[node].nextDeadline <= now {
                let start = timerSteps == nil ? 0 : ConnectedNodes.processorTime
                act(node) { machine, now, actions in
                    machine.timerFired(now: now, wallTime: ConnectedNodes.wall, into: &actions)
                }
                timerSteps?.append(ConnectedNodes.processorTime - start)
            }
        }
        now = end
    }

    /// Handles an event, and everything that follows from it on all nodes.
    private func act(_ node: Int, _ event: (inout ShardMachine, Instant, inout [ShardAction]) -> Void) {
        event(&machines[node], now, &actions)
        carryOut(of: node)
        var next = 0
        while next < messages.count {
            let (from, to, message) = messages[next]
            next += 1
            machines[to].peerSent(message, from: ids[from], now: now, into: &actions)
            carryOut(of: to)
        }
        messages.removeAll(keepingCapacity: true)
    }

    private func carryOut(of node: Int) {
        var index = 0
        while index < actions.count {
            var action = ShardAction.freed(segment: 0, bytes: 0)
            swap(&action, &actions[index])
            switch action {
            case .send(let peer, let message):
                if let to = ids.firstIndex(of: peer) { messages.append((node, to, message)) }
            case .append(let records, _, let token):
                blockOffset &+= 1
                let locations = records.indices.map {
                    LogLocation(segment: 1, blockOffset: blockOffset, index: UInt32($0))
                }
                machines[node].appended(token, locations: locations, now: now, into: &actions)
            case .frame(bob, .message(let message)) where node == bobsNode:
                delivered = message.number
                unacknowledged = (message.key, message.number)
            case .frame(_, .error(let error)): preconditionFailure("refused: \(error)")
            case .frame, .close, .read, .freed, .cleaned, .merged, .restored, .lost, .rewind, .checkLog,
                .registerAnswer,
                .mailboxAnswer:
                break
            }
            index += 1
        }
        actions.removeAll(keepingCapacity: true)
    }
}
