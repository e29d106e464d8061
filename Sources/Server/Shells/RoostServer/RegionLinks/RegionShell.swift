import Logging
import NIOCore
import NIOPosix
import RoostControl
import RoostCore
import RoostMessages
import RoostPeerCodec
import RoostRegionLinks
import RoostRing
import RoostTransport
import Synchronization

/// Runs the `RegionLinkMachine` on a thread of its own. It exists only once the ring lists regions.
final class RegionShell: @unchecked Sendable {
    // `@unchecked`: all members except the constants are only accessed on `loop`.

    /// With more parcels on their way from the shards to this loop, links are reset.
    private static let handedMax: Int = 65_536

    let loop: any EventLoop = MultiThreadedEventLoopGroup(numberOfThreads: 1).next()
    private let shards: [ShardShell]
    private let tls: PeerTLS?
    private let handed = Atomic<Int>(0)
    /// What waits for each region, by shard.
    private let waiting = Mutex<[Int: [ClusterID: Int]]>([:])
    private var machine: RegionLinkMachine
    private var monitor: RegionMonitor
    private var connections: [RegionConnectionID: RegionConnection] = [:]
    /// The peer links of the first lane.
    private var outboxes: [NodeID: LinkOutbox] = [:]
    private var unflushedConnections: Set<RegionConnectionID> = []
    private var unflushedOutboxes: Set<NodeID> = []
    private var inboxes: [[ShardRegions.Input]]
    private var scratch = ByteWriter(capacity: 4096)
    private var timer: Scheduled<Void>?
    private var isTickEnding: Bool = false
    private var isStopped: Bool = false

    init(_ machine: RegionLinkMachine, shards: [ShardShell], tls: PeerTLS?, logger: Logger) {
        self.machine = machine
        self.shards = shards
        self.tls = tls
        monitor = RegionMonitor(logger: logger)
        inboxes = Array(repeating: [], count: shards.count)
        for shard in shards { shard.loop.execute { shard.attach(self) } }
    }

    // MARK: Calls from any thread

    func adopt(_ record: EpochRecord) {
        loop.execute { [self] in
            monitor.adopt(record.otherRegions)
            step { $0.ringAdopted(record, now: .now, into: &$1) }
            if timer == nil { beatLater() }
        }
    }

    func localLinkUp(to peer: PeerHello, outbox: LinkOutbox) {
        loop.execute { [self] in
            outboxes[peer.node] = outbox.forCurrentLoop()
            step {
                $0.localLinkUp(
                    to: peer.node, boot: peer.incarnation.boot, capabilities: peer.offer.capabilities, into: &$1)
            }
        }
    }

    func localLinkDown(to peer: NodeID) {
        loop.execute { [self] in
            outboxes[peer] = nil
            step { $0.localLinkDown(to: peer, into: &$1) }
        }
    }

    func send(_ batch: RegionOutbox.Batch) {
        guard handed.load(ordering: .relaxed) < Self.handedMax else {
            return loop.execute { [self, region = batch.region] in step { $0.droppedBatch(for: region, into: &$1) } }
        }
        handed.add(batch.parcels.count, ordering: .relaxed)
        loop.execute { [self] in
            handed.subtract(batch.parcels.count, ordering: .relaxed)
            step { $0.send(batch, into: &$1) }
        }
    }

    func relayed(_ messages: [RelayedMessage]) {
        loop.execute { [self] in
            step { machine, actions in
                for message in messages { machine.relayed(message, into: &actions) }
            }
        }
    }

    func states() async -> [RegionState] {
        await loop.value { self.machine.states }
    }

    func noteWaiting(_ counts: [ClusterID: Int], in shard: Int) {
        waiting.withLock { $0[shard] = counts }
    }

    func waiting(for region: ClusterID) -> Int {
        waiting.withLock { $0.values.reduce(0) { $0 + $1[region, default: 0] } }
    }

    /// Closes all connections for good.
    func stop() {
        loop.execute { [self] in
            isStopped = true
            timer?.cancel()
            for connection in exchange(&connections, with: [:]).values { connection.close() }
        }
    }

    // MARK: Steps

    private func beatLater() {
        guard !isStopped else { return }
        let pause: TimeSpan = min(machine.nextDeadline.since(Instant.now), RegionLinkMachine.heartbeat)
        timer = loop.scheduleTask(in: .nanoseconds(Int64(pause.nanoseconds))) { [self] in
            step { $0.timerFired(now: .now, into: &$1) }
            monitor.note(machine.states)
            beatLater()
        }
    }

    private func step(_ event: (inout RegionLinkMachine, inout [RegionAction]) -> Void) {
        loop.assertInEventLoop()
        guard !isStopped else { return }
        var actions: [RegionAction] = []
        event(&machine, &actions)
        for action in actions { carryOut(action) }
        guard !actions.isEmpty, !isTickEnding else { return }
        isTickEnding = true
        loop.execute { [self] in endTick() }
    }

    private func carryOut(_ action: RegionAction) {
        switch action {
        case .dial(let id, let address):
            let connection = RegionConnection(id, delegate: self)
            connections[id] = connection
            connection.dial(address, tls: tls)
        case .write(let id, let frame):
            guard let bytes = connections[id]?.send(frame, scratch: &scratch) else { return }
            monitor.count(frame, bytes: bytes, .sent, in: machine.region(of: id))
            unflushedConnections.insert(id)
        case .close(let id):
            connections.removeValue(forKey: id)?.close()
        case .relay(let node, let message):
            outboxes[node]?.send(frame: .relayed(message), scratch: &scratch)
            unflushedOutboxes.insert(node)
        case .deliver(let message, let origin):
            message.route(among: shards.count) { shard, part in inboxes[shard].append(.message(part, from: origin)) }
        case .tell(let event):
            for shard in inboxes.indices { inboxes[shard].append(.event(event)) }
        }
    }

    private func endTick() {
        isTickEnding = false
        for id in exchange(&unflushedConnections, with: []) { connections[id]?.flush() }
        for node in exchange(&unflushedOutboxes, with: []) { outboxes[node]?.flush() }
        for (index, shard) in shards.enumerated() where !inboxes[index].isEmpty {
            let inputs: [ShardRegions.Input] = exchange(&inboxes[index], with: [])
            shard.loop.execute { shard.receive(inputs) }
        }
    }
}

extension RegionShell: RegionPortDelegate {
    func opened(_ connection: RegionConnection) {
        guard !isStopped else { return connection.close() }
        if let id = connection.id { return step { $0.connected(id, into: &$1) } }
        let id: RegionConnectionID = machine.accepted()
        (connection.id, connections[id]) = (id, connection)
    }

    func received(_ frames: [(frame: RegionFrame, bytes: Int)], on connection: RegionConnection) {
        guard let id = connection.id else { return }
        let now: Instant = .now
        step { machine, actions in
            for (frame, _) in frames { machine.received(frame, on: id, now: now, into: &actions) }
        }
        let region: ClusterID? = machine.region(of: id)
        for (frame, bytes) in frames { monitor.count(frame, bytes: bytes, .received, in: region) }
    }

    func closed(_ connection: RegionConnection, _ failure: RegionFailure, detail: String?) {
        guard let id = connection.id, connections[id] != nil else { return }
        if detail != nil || failure == .overloaded { monitor.note(failure, detail: detail, in: machine.region(of: id)) }
        step { $0.closed(id, failure, into: &$1) }
    }

    func messagesHandled() -> EventLoopFuture<Void> {
        loop.flatSubmit { [self] in
            endTick()
            return EventLoopFuture.andAllSucceed(shards.map { $0.caughtUp() }, on: loop)
        }
    }
}
