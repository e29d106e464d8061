import NIOCore
import RoostAdmin
import RoostControl
import RoostCore
import RoostMembership
import RoostNode
import RoostRing
import RoostStorage
import RoostTransport

/// A collection of node statuses in progress. Only used on the control shell's loop.
final class StatusCollection {
    var statuses: [NodeID: NodeStatus]
    var expected: Int
    let finish: @Sendable ([NodeStatus]) -> Void

    init(statuses: [NodeID: NodeStatus], expected: Int, finish: @escaping @Sendable ([NodeStatus]) -> Void) {
        self.statuses = statuses
        self.expected = expected
        self.finish = finish
    }
}

/// The state of all nodes, for operators.
extension ControlShell {
    /// How long to wait for other nodes' statuses.
    private static let statusTimeout = TimeAmount.milliseconds(1000)
    /// How long to wait for this node's own shards. Shorter than ``statusTimeout``, because other nodes ask too.
    private static let shardTimeout = TimeAmount.milliseconds(500)
    private static let statusTopic = Topic<Void, NodeStatus>("status", .nothing, .withUsage)

    /// The status of every node that this one knows, sorted by name. A node that does not answer in time is
    /// `unreachable`, or `stopped` if it said goodbye. Without `isExact`, a large node may repeat its last counts.
    func statuses(isExact: Bool) async -> [NodeStatus] {
        await loop.answer { [self] reply in
            ownStatus(isExact: isExact) { own in self.collectStatuses(own, isExact: isExact, reply) }
        }
    }

    /// This node's status; the callback runs on the loop. A stuck shard counts with its previous numbers.
    func ownStatus(isExact: Bool = true, _ answer: @escaping @Sendable (NodeStatus) -> Void) {
        loop.assertInEventLoop()
        let record = machine.record
        let slots: Int = record?.members.contains { $0.id == local.id } == true ? ownedSlots : 0
        let isDraining = isDraining
        let futures = shards.map { shard in
            shard.loop.submit { (isExact ? shard.counts : shard.recentCounts, shard.reachesMajority) }
        }
        let collected = loop.makePromise(of: Void.self)
        EventLoopFuture.whenAllSucceed(futures, on: loop).assumeIsolated().whenSuccess { [self] answers in
            shardCounts = answers.map(\.0)
            // Right after `roost init`, what was noted last is out of date.
            noteReach(answers.map(\.1))
            collected.succeed()
        }
        loop.scheduleTask(in: ControlShell.shardTimeout) { collected.succeed() }
        collected.futureResult.assumeIsolated().whenSuccess { [self] in
            let counts = shardCounts
            func sum(_ part: (ShardMachine.Counts) -> Int) -> Int { counts.reduce(0) { $0 + part($1) } }
            let state: NodeStatus.State =
                if isDraining { .draining } else if record == nil { .waiting } else if isCutOff { .cutOff } else {
                    .serving
                }
            var usage = NodeUsage()
            usage.accounts = sum(\.accounts)
            usage.idleAccounts = sum(\.idleAccounts)
            usage.loads = sum(\.loads)
            usage.memoryBytes = memory.usedBytes
            usage.memoryLimitBytes = memory.limitBytes
            usage.isMemoryFull = memory.isFull
            answer(
                NodeStatus(
                    name: local.name, id: local.id, boot: local.boot, address: local.address,
                    clientAddress: local.clientAddress, zone: local.zone,
                    state: state, epoch: record?.number ?? 0,
                    slots: slots, sessions: sum(\.sessions), pendingMessages: sum(\.pendingMessages),
                    logBytes: log.bytesOnDisk, isDiskFull: log.isDiskFull,
                    standing: NodeStatus.Standing(of: local.id, in: record), slotsArriving: sum(\.slotsArriving),
                    bytesPulled: sum(\.bytesCopied), slotsQuarantined: sum(\.slotsQuarantined),
                    mediaBytes: mediaUsage.bytes, clusterKeys: keys.keyring?.keys.map(\.id) ?? [],
                    dataKeys: log.keysInUse, wallTime: WallClock.now, usage: usage))
        }
    }

    /// Sends this node's status, as far as each peer can read it.
    func sendStatus(token: UInt64, to peers: [NodeID]) {
        ownStatus { [self] own in
            for peer in peers {
                var status: NodeStatus = own
                let agreement = machine.versions.offer(of: peer)?.agreement(with: machine.versions.own)
                if (agreement?.version ?? 0) < EpochRecord.scaleVersion { status.usage = nil }
                send(.status(token: token, status), to: peer)
            }
        }
    }

    private func collectStatuses(
        _ own: NodeStatus, isExact: Bool = true, _ finish: @escaping @Sendable ([NodeStatus]) -> Void
    ) {
        let token = takeToken()
        let others = machine.members.filter { $0.description.id != local.id && $0.status != .left }
        statusCollections[token] = StatusCollection(
            statuses: [local.id: own], expected: others.count + 1, finish: finish)
        for peer in others.map(\.description.id) {
            if isExact {
                send(.askStatus(token: token), to: peer)
            } else {
                Task { await askRoughly(peer, token: token) }
            }
        }
        if others.isEmpty { return finishStatus(token) }
        loop.scheduleTask(in: ControlShell.statusTimeout) { [self] in finishStatus(token) }
    }

    /// Gives other nodes a status that is cheap enough to ask for every few seconds.
    func answerStatusQuestions() {
        questions.answer(ControlShell.statusTopic) {
            await self.loop.answer { self.ownStatus(isExact: false, $0) }
        }
    }

    private func askRoughly(_ peer: NodeID, token: UInt64) async {
        switch await questions.ask(peer, ControlShell.statusTopic, ()) {
        case .answered(let status):
            peerSent(.status(token: token, status), from: peer)
        case .unsupported, .unreadable:
            send(.askStatus(token: token), to: peer)
        case .silent:
            loop.execute { [self] in
                guard let collection = statusCollections[token] else { return }
                collection.expected -= 1
                if collection.statuses.count == collection.expected { finishStatus(token) }
            }
        }
    }

    /// Logs a warning if this node's wall clock differs from those of the others.
    func compareClocks() {
        ownStatus { own in
            self.collectStatuses(own) { statuses in
                self.setClockAhead(statuses.first { $0.id == own.id }?.clockAheadMilliseconds ?? 0)
            }
        }
    }

    /// Another node has sent its status.
    func received(_ status: NodeStatus, token: UInt64, from peer: NodeID) {
        memory.reported(isFull: status.usage?.isMemoryFull == true, by: peer, in: machine.record, now: .now)
        guard let collection = statusCollections[token], status.id == peer else { return }
        var status = status
        status.clockAheadMilliseconds = Int64(status.wallTime.milliseconds) - Int64(WallClock.now.milliseconds)
        collection.statuses[peer] = status
        if collection.statuses.count == collection.expected { finishStatus(token) }
    }

    private func finishStatus(_ token: UInt64) {
        guard let collection = statusCollections.removeValue(forKey: token) else { return }
        let nodes = collection.statuses.keys.sorted()
        let offsets = ClockComparison.offsets(nodes.map { collection.statuses[$0]?.clockAheadMilliseconds ?? 0 })
        for (node, offset) in zip(nodes, offsets) { collection.statuses[node]?.clockAheadMilliseconds = offset }
        let record = machine.record
        // A member that is still fetching the ring does not know that it is one.
        for node in nodes where collection.statuses[node]?.state == .waiting {
            let standing = NodeStatus.Standing(of: node, in: record)
            if standing != .removed { collection.statuses[node]?.standing = standing }
        }
        for member in machine.members where collection.statuses[member.description.id] == nil {
            let known = member.description
            let isMember = record?.members.contains { $0.id == known.id } ?? false
            // A member stays in the list until it is removed. Others are of interest only while they may still join.
            let isGone = member.status == .left || record != nil && !member.status.isPresent
            let isReplaced = record?.members.contains { $0.name == known.name || $0.address == known.address } ?? false
            guard isMember || !isGone && !isReplaced else { continue }
            collection.statuses[known.id] = NodeStatus(
                name: known.name, id: known.id, boot: known.boot, address: known.address,
                clientAddress: known.clientAddress, zone: known.zone,
                state: member.status == .left ? .stopped : .unreachable,
                standing: isMember ? NodeStatus.Standing(of: known.id, in: record) : .none)
        }
        // Gossip has another name for a member that a namesake replaces, or that release 0.7 runs under a new one.
        for member in record?.members ?? [] { collection.statuses[member.id]?.name = member.name }
        collection.finish(collection.statuses.values.sorted { ($0.name, $0.id) < ($1.name, $1.id) })
    }
}

extension Coding<NodeStatus> {
    fileprivate static let withUsage = Coding(
        encode: { status in
            var writer = ByteWriter()
            status.write(to: &writer)
            status.usage?.write(to: &writer)
            return writer.bytes
        },
        decode: { bytes in
            var reader = ByteReader(bytes)
            var status = try NodeStatus(from: &reader)
            status.usage = try NodeUsage(from: &reader)
            return status
        })
}
