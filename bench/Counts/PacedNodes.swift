import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore

/// The machines of nodes whose loops are busy. All that a node sends to a peer or a client in one tick shares a write,
/// and arrives in the next one. The durable appends of four ticks share a sync.
final class PacedNodes {
    /// A client's connection.
    struct Socket: Hashable {
        let node: Int
        let session: GatewayToken
    }

    private struct Log {
        var bodies: [LogLocation: [UInt8]] = [:]
        var blocks: UInt32 = 0
        var unanswered: [(token: UInt64, locations: [LogLocation])] = []
        var needsSync: Bool = false
    }

    static let tick: TimeSpan = .milliseconds(1)
    private static let syncTicks: UInt64 = 4
    private static let wallStart: WallTime = 1_700_000_000_000

    /// By node; `nil` while nothing is counted.
    var work: [Work]?
    private(set) var now: Instant = .zero + .seconds(1000)
    private var ticks: UInt64 = 0
    private var machines: [ShardMachine]
    private var logs: [Log]
    private let places: [NodeID: Int]
    private var onLinks: [(from: Int, to: Int, message: PeerMessage)] = []
    private var frames: [(socket: Socket, frame: ServerFrame)] = []

    var count: Int { machines.count }

    private var wall: WallTime { PacedNodes.wallStart + .milliseconds(ticks) }

    init(ring: RingTable, accounts: [SeededAccount]) throws {
        machines = ring.members.map {
            ShardMachine(node: $0.id, nodeName: $0.name, shard: 0, random: SeededRandom(seed: $0.id.low))
        }
        places = Dictionary(uniqueKeysWithValues: zip(machines.map(\.node), 0...))
        logs = Array(repeating: Log(), count: machines.count)
        for account in accounts { try account.replay(into: &machines, of: ring) }
        for node in machines.indices {
            step(node) { machine, now, actions in
                machine.replayed(into: &actions)
                machine.ringAdopted(ring, now: now, into: &actions)
            }
        }
    }

    func open(at node: Int, token: AccessToken) -> Socket {
        Socket(node: node, session: machines[node].clientOpened(bearerToken: token.text, now: now))
    }

    func close(_ socket: Socket) {
        step(socket.node) { $0.clientClosed(session: socket.session, now: $1, into: &$2) }
    }

    func receive(_ frames: [ClientFrame], on socket: Socket) {
        work?[socket.node].clientReads += 1
        let wall: WallTime = wall
        step(socket.node) { $0.clientSent(frames, session: socket.session, now: $1, wallTime: wall, into: &$2) }
    }

    /// Lets one tick pass. Returns what the clients get, in the order of the writes.
    func advance() -> [(socket: Socket, frames: [ServerFrame])] {
        (now, ticks) = (now + PacedNodes.tick, ticks + 1)
        let wall: WallTime = wall
        var written: Set<Int> = []
        for (from, to, message) in exchange(&onLinks, with: []) {
            work?[from].count(message)
            if !message.canWaitForHeartbeat, written.insert(from * machines.count + to).inserted {
                work?[from].peerWrites += 1
            }
            let sender: NodeID = machines[from].node
            step(to) { $0.peerSent(message, from: sender, now: $1, into: &$2) }
        }
        for node in machines.indices {
            answerAppends(of: node)
            if machines[node].nextDeadline <= now { step(node) { $0.timerFired(now: $1, wallTime: wall, into: &$2) } }
        }
        var writes: [(socket: Socket, frames: [ServerFrame])] = []
        var indices: [Socket: Int] = [:]
        for (socket, frame) in exchange(&frames, with: []) {
            if let index = indices[socket] {
                writes[index].frames.append(frame)
            } else {
                indices[socket] = writes.count
                writes.append((socket, [frame]))
                work?[socket.node].clientWrites += 1
            }
        }
        return writes
    }

    func step(_ node: Int, _ event: (inout ShardMachine, Instant, inout [ShardAction]) -> Void) {
        var actions: [ShardAction] = []
        event(&machines[node], now, &actions)
        work?[node].steps += 1
        // A step's own actions come before those of the steps that it causes.
        var next: Int = 0
        while next < actions.count {
            let action: ShardAction = actions[next]
            next += 1
            carryOut(action, of: node, into: &actions)
        }
    }

    private func carryOut(_ action: ShardAction, of node: Int, into actions: inout [ShardAction]) {
        switch action {
        case .send(let peer, let message) where peer == machines[node].node:
            work?[node].steps += 1
            machines[node].peerSent(message, from: peer, now: now, into: &actions)
        case .send(let peer, let message):
            if let to = places[peer] { onLinks.append((node, to, message)) }
        case .frame(let session, let frame): frames.append((Socket(node: node, session: session), frame))
        case .append(let records, let isDurable, let token):
            logs[node].blocks += 1
            let block: UInt32 = logs[node].blocks
            let locations = records.indices.map { LogLocation(segment: 1, blockOffset: block, index: UInt32($0)) }
            for (record, location) in zip(records, locations) {
                work?[node].count(record)
                if !record.body.isEmpty { logs[node].bodies[location] = record.body }
            }
            logs[node].unanswered.append((token, locations))
            if isDurable { logs[node].needsSync = true }
        case .read(let locations, let token):
            work?[node].steps += 1
            let bodies: [[UInt8]?] = locations.map { logs[node].bodies[$0] ?? [] }
            machines[node].read(token, bodies: bodies, now: now, into: &actions)
        case .lost, .rewind, .checkLog: preconditionFailure("a node without faults has reported \(action)")
        case .close, .freed, .cleaned, .merged, .restored, .registerAnswer, .mailboxAnswer: break
        }
    }

    private func answerAppends(of node: Int) {
        if logs[node].needsSync {
            guard ticks.isMultiple(of: PacedNodes.syncTicks) else { return }
            logs[node].needsSync = false
            work?[node].syncs += 1
        }
        for (token, locations) in exchange(&logs[node].unanswered, with: []) {
            step(node) { $0.appended(token, locations: locations, now: $1, into: &$2) }
        }
    }
}
