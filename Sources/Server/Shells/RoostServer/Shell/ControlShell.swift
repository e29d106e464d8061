import Logging
import NIOCore
import RoostAPI
import RoostAdmin
import RoostControl
import RoostCore
import RoostMembership
import RoostMessages
import RoostNode
import RoostRing
import RoostStorage
import RoostTransport

/// Runs the `ControlMachine` on its own event loop: gossip socket, ring file, links and operators' requests.
final class ControlShell: @unchecked Sendable {
    // `@unchecked`: all members except the constants are only accessed on `loop`.

    let loop: any EventLoop
    let local: MemberDescription
    let counters: NodeCounters
    let logger: Logger
    let directory: DataDirectory
    let files: StateWriter
    let health: NodeHealth
    let log: LogService
    let shards: [ShardShell]
    private let peers: [ShardPeers]
    private let media: MediaGateway
    let identityGuard: SharedIdentityGuard
    let keys: TransportKeys
    let closingGate: ClosingGate = ClosingGate()
    let questions: NodeQuestions
    let foreignGossip = ForeignGossip()
    private(set) var machine: ControlMachine
    private var actions: [ControlAction] = []
    private var gossip: GossipPort?
    private var timer: Scheduled<Void>?
    private var timerDeadline = Instant.distantFuture
    private var keeping: RepeatedTask?
    private var watching: RepeatedTask?
    /// Whether too few other nodes are reachable to serve clients. True after the start, until the shards have
    /// answered.
    private(set) var isCutOff = true
    private var heard: HeardPeers = HeardPeers()
    private var comparing: RepeatedTask?
    private var clientAddresses: [NodeID: String] = [:]
    private var isClockWrong = false
    private var isDiskHanging = false
    /// A disk that takes longer for one group of writes counts as hanging. A busy disk stays far below this.
    private static let diskWaitSecondsMax: UInt64 = 5
    /// Every node asks all others, so this must be rare.
    private static let clockInterval = TimeAmount.minutes(10)
    private static let watchInterval = TimeAmount.milliseconds(250)
    /// Whether the history of other nodes' restarts is being saved.
    var isSavingIncarnations = false
    /// The shards' numbers in their last answers.
    var shardCounts: [ShardMachine.Counts] = []
    private(set) var ownedSlots = 0
    /// The links of the first lane that are down.
    var linkFailures: [NodeID: LinkFailure] = [:]
    /// `nil` while the ring lists no regions.
    var regionLinks: RegionShell?
    var memory = MemoryPressure()
    var measuring: RepeatedTask?
    private var initAnswers: [UInt64: @Sendable (InitAnswer) -> Void] = [:]
    private var changeAnswers: [UInt64: @Sendable (RingChangeAnswer) -> Void] = [:]
    var statusCollections: [UInt64: StatusCollection] = [:]
    private var lastToken: UInt64 = 0
    /// Yields once when this node must stop: it was removed, or must not serve.
    let ends: AsyncStream<Void>
    private let end: AsyncStream<Void>.Continuation
    /// Why the node must not serve; `nil` otherwise.
    private(set) var refusal: NodeRefusal?
    private(set) var isDraining = false
    /// Whether this node has left the ring in an orderly way, so that it may still have files that others need.
    private var hasLeft = false
    private var fileHandoff: Task<Void, Never>?

    init(
        machine: ControlMachine, loop: any EventLoop, directory: DataDirectory, health: NodeHealth, log: LogService,
        shards: [ShardShell], peers: [ShardPeers], media: MediaGateway, identityGuard: SharedIdentityGuard,
        keys: TransportKeys, counters: NodeCounters, logger: Logger
    ) {
        self.machine = machine
        self.loop = loop
        local = machine.local
        self.directory = directory
        files = StateWriter(directory)
        self.health = health
        self.log = log
        self.shards = shards
        self.peers = peers
        self.media = media
        self.identityGuard = identityGuard
        self.keys = keys
        self.counters = counters
        self.logger = logger
        questions = NodeQuestions(
            node: machine.local.id, loop: loop,
            isOffered: machine.versions.own.capabilities.contains(PeerCapability.questions.rawValue)
        ) { frame, peer, unsent in
            let shard: ShardShell = shards[LinkLanes(shardCount: shards.count).host(of: 0, to: peer)]
            shard.loop.execute {
                let link: PeerLink? = shard.links[peer]
                if link?.sendNow(frame) != true { unsent(link?.isUp == true) }
            }
        }
        (ends, end) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    }

    /// The files on this node's disk. Safe to call on any thread.
    var mediaUsage: MediaUsage { media.store.usage }

    var mediaHealth: MediaHealth { media.store.health }

    var regionCalls: RegionCalls { media.regionCalls }

    /// Starts to gossip through this socket.
    func start(_ gossip: GossipPort) {
        self.gossip = gossip
        answerStatusQuestions()
        // Before the first link: this node is not ready until the others have dialled it.
        shareHeard()
        step { machine, actions in machine.start(now: .now, into: &actions) }
        shareClientAddresses()
        keeping = loop.scheduleRepeatedTask(initialDelay: .seconds(1), delay: .seconds(1)) { [weak self] _ in
            self?.saveIncarnations()
            self?.watchDisk()
            self?.shareClientAddresses()
        }
        comparing = loop.scheduleRepeatedTask(initialDelay: .seconds(10), delay: ControlShell.clockInterval) {
            [weak self] _ in self?.compareClocks()
        }
        watching = loop.scheduleRepeatedAsyncTask(initialDelay: .zero, delay: ControlShell.watchInterval) {
            [weak self, loop] _ in self?.watchReach() ?? loop.makeSucceededVoidFuture()
        }
    }

    private func shareClientAddresses() {
        var present: [NodeID: String] = [:]
        for member in machine.members where member.description.boot != 0 {
            present[member.description.id] = member.description.clientAddress
        }
        guard present != clientAddresses else { return }
        clientAddresses = present
        for shard in shards {
            shard.loop.execute { [present] in shard.stepInTurn { machine, _ in machine.use(clientAddresses: present) } }
        }
    }

    /// Logs once that the clock is wrong, and again only after it was right in between.
    func setClockAhead(_ milliseconds: Int64) {
        defer { isClockWrong = milliseconds != 0 }
        guard milliseconds != 0, !isClockWrong else { return }
        logger.warning(
            "this node's clock differs from those of the other nodes: set it, and run NTP",
            metadata: ["seconds ahead": "\(milliseconds / 1000)"])
    }

    /// Continues to gossip through a new socket.
    func resume(_ gossip: GossipPort) {
        loop.assertInEventLoop()
        self.gossip = gossip
    }

    // MARK: Health

    /// Asks the shards whether they can reach enough other nodes. A stuck shard is not asked again until it answers.
    private func watchReach() -> EventLoopFuture<Void> {
        let answers: [EventLoopFuture<(reaches: Bool, heard: Set<NodeID>)>] = zip(shards, peers).map { shard, peers in
            shard.loop.submit { (shard.reachesMajority, peers.takeHeard()) }
        }
        return EventLoopFuture.whenAllSucceed(answers, on: loop).map { [self] answers in
            if heard.endRound(heard: answers.flatMap(\.heard)) { shareHeard() }
            noteReach(answers.map(\.reaches))
        }
    }

    private func shareHeard() {
        for shard in shards {
            shard.loop.execute { [nodes = heard.nodes] in
                shard.stepInTurn { machine, _ in machine.nodesHeard(nodes, now: .now) }
            }
        }
    }

    private var causeOfCut: String {
        let linked: [NodeID] = machine.record?.members.map(\.id).filter { linkFailures[$0] == nil } ?? []
        return heard.nodes.union([local.id]).isSuperset(of: linked)
            ? "this node cannot reach enough other nodes"
            : "other nodes have not connected to this one at \(local.address): check its advertise and the firewalls"
    }

    /// Notes for each shard whether it can reach enough other nodes.
    func noteReach(_ answers: [Bool]) {
        isCutOff = !answers.allSatisfy { $0 }
        publishHealth()
    }

    /// Checks whether the disk hangs. The log's thread cannot report that, because it is the one that waits.
    private func watchDisk() {
        let seconds = ControlShell.diskWaitSecondsMax
        guard (log.diskWait > .seconds(seconds)) != isDiskHanging else { return }
        isDiskHanging.toggle()
        let reason = "the disk hangs: a read, write or sync has not returned for more than \(seconds) seconds"
        health.set(.disk, isDiskHanging ? reason : nil)
        if isDiskHanging {
            logger.error("\(reason); check the disk and the kernel's log", metadata: ["path": "\(directory.path)"])
        } else {
            logger.notice("the disk answers again")
        }
    }

    /// Reports what keeps this node from serving clients.
    private func publishHealth() {
        let hasRing = machine.record != nil
        // A node with its first ring is ready only once it has reached the others, so this reason is set first.
        health.set(.reach, hasRing && isCutOff ? "cut off: \(causeOfCut)" : nil)
        let ways: String = "run roost init for a new cluster, roost add to join one, or roost restore for a lost one"
        health.set(.ring, hasRing ? nil : "no ring yet: \(ways)")
        health.set(.stop, isDraining ? "stopping" : nil)
    }

    // MARK: Steps

    func step(_ event: (inout ControlMachine, inout [ControlAction]) -> Void) {
        loop.assertInEventLoop()
        event(&machine, &actions)
        while !actions.isEmpty {
            let batch = actions
            actions.removeAll(keepingCapacity: true)
            for action in batch { carryOut(action) }
        }
        schedule()
        publishHealth()
    }

    /// Sends a message about the cluster over the first shard's links. It is lost while the link is down.
    func send(_ message: ControlMessage, to peer: NodeID) {
        let shard = shards[LinkLanes(shardCount: shards.count).host(of: 0, to: peer)]
        shard.loop.execute { shard.links[peer]?.sendNow(message) }
    }

    private func schedule() {
        let deadline = machine.nextDeadline
        guard deadline < timerDeadline else { return }
        timer?.cancel()
        timerDeadline = deadline
        let pause = Int64(clamping: deadline.since(Instant.now).nanoseconds)
        timer = loop.scheduleTask(in: .nanoseconds(pause)) { [self] in
            timerDeadline = .distantFuture
            step { machine, actions in machine.timerFired(now: .now, into: &actions) }
        }
    }

    private func carryOut(_ action: ControlAction) {
        switch action {
        case .sendDatagram(let datagram, let target):
            gossip?.send(datagram, to: target)
        case .send(let peer, let message):
            send(message, to: peer)
        case .link(let targets):
            link(to: targets)
        case .persist(let record) where isAfterLeaving(record):
            // A node refuses to start with this ring. So it is written after the handoff, which a restart then resumes.
            hasLeft = true
            loop.execute { [self] in
                step { machine, actions in machine.persisted(record, now: .now, into: &actions) }
            }
        case .persist(let record):
            persist(record)
        case .persistVote(let vote, let token):
            persist(vote, token: token)
        case .changeAnswer(let token, let answer):
            changeAnswers.removeValue(forKey: token)?(answer)
        case .removed(let record):
            if hasLeft { handOffFiles(to: record) } else { removed(by: record) }
        case .outvoted(let record):
            refuse(
                .outvoted(
                    node: local.name, directory: directory.path, cluster: record.clusterID, epoch: record.number))
        case .unsupportedVersion(let version):
            refuse(.unsupportedVersion(version, offer: machine.versions.own))
        case .adopt(let record):
            adopt(record)
        case .initAnswer(let token, let answer):
            initAnswers.removeValue(forKey: token)?(answer)
        case .memberChanged(let node, let status):
            logger.info("gossip reports a node as \(status)", metadata: ["node": "\(name(of: node))"])
        case .identityConflict(let address):
            logger.error(
                "another process uses this node's identity: check whether one data directory is a copy of the other",
                metadata: ["address": "\(address)"])
            verifyIdentity(claimedAt: address)
        case .datagramDropped(let reason):
            counters.datagramDropped("\(reason)".prefix { $0 != "(" }.description)
        case .forked(let epoch, let peer):
            logger.critical(
                "two different rings have the same epoch, which must never happen: keep the data directories of both nodes",
                metadata: ["node": "\(name(of: peer))", "epoch": "\(epoch)"])
        case .ringRefused(let peer, let refusal):
            logger.warning(
                "refused a ring from another node", metadata: ["node": "\(name(of: peer))", "reason": "\(refusal)"])
        }
    }

    func name(of node: NodeID) -> String {
        machine.members.first { $0.description.id == node }?.description.name ?? "\(node)"
    }

    private func link(to targets: [ControlAction.Peer]) {
        guard refusal == nil else { return }
        for (shard, peers) in zip(shards, peers) {
            shard.loop.execute {
                shard.link(to: targets.map { ($0.node, $0.address) }, delegate: peers)
            }
        }
        let nodes = Set(targets.map(\.node))
        linkFailures = linkFailures.filter { nodes.contains($0.key) }
        media.link(to: targets.map { ($0.node, $0.address) })
    }

    /// The machine accepts no other ring until this one is on disk, so a failed write is retried.
    private func persist(_ record: EpochRecord) {
        files.write(RingFile.name, record.encode(), for: loop).assumeIsolated().whenComplete { [self] result in
            switch result {
            case .success:
                step { machine, actions in machine.persisted(record, now: .now, into: &actions) }
            case .failure(let error):
                logger.critical("cannot write the ring to disk", metadata: ["error": "\(error)"])
                guard !isDraining else { return }
                loop.assumeIsolated().scheduleTask(in: .seconds(1)) { [self] in persist(record) }
            }
        }
    }

    private func persist(_ vote: EpochVote, token: UInt64) {
        files.write(VoteFile.name, vote.encode(), for: loop).assumeIsolated().whenComplete { [self] result in
            switch result {
            case .success:
                step { machine, actions in machine.votePersisted(token, now: .now, into: &actions) }
            case .failure(let error):
                // No promise was made, so the others decide without this voter.
                logger.critical("cannot write a vote to disk", metadata: ["error": "\(error)"])
            }
        }
    }

    private func isAfterLeaving(_ record: EpochRecord) -> Bool {
        let isLeaving = machine.record?.members.first { $0.id == local.id }?.standing == .leaving
        return (isLeaving || hasLeft) && !record.members.contains { $0.id == local.id }
    }

    /// Sends the clients away, and stops the node once its files are safe. Called again for each later ring.
    private func handOffFiles(to record: EpochRecord) {
        media.adopt(RingTable(record), of: record.clusterID)
        guard !isDraining else { return }
        isDraining = true
        for shard in shards { shard.loop.execute { shard.drain() } }
        fileHandoff = Task { [self] in
            guard await media.handOffFiles() else { return }
            // The command that removes this node may run on its host, with no other node to ask. It needs a moment to
            // see that the move has ended.
            loop.scheduleTask(in: .seconds(2)) { [self] in finishLeaving(record) }
        }
    }

    private func finishLeaving(_ record: EpochRecord) {
        guard fileHandoff?.isCancelled == false else { return }
        files.write(RingFile.name, record.encode(), for: loop).whenComplete { [self] result in
            if case .failure(let error) = result {
                logger.critical("cannot write the ring to disk", metadata: ["error": "\(error)"])
            }
            removed(by: record)
        }
    }

    private func removed(by record: EpochRecord) {
        let advice: String =
            fileHandoff == nil
            ? "has handed over no files. Keep its data directory until the others have checked theirs: see Media.md"
            : "its data directory is no longer needed"
        logger.notice(
            "stopping: this node was removed from the cluster, and \(advice)",
            metadata: ["epoch": "\(record.number)", "cluster": "\(record.clusterID)"])
        end.yield()
    }

    /// Stops this node for good. It talks to no other node from now on.
    func refuse(_ reason: NodeRefusal) {
        loop.assertInEventLoop()
        guard refusal == nil else { return }
        refusal = reason
        identityGuard.with { $0.end() }
        gossip = nil
        logger.critical("stopping: this node must not serve", metadata: ["reason": "\(reason)"])
        for shard in shards { shard.loop.execute { shard.closeLinks() } }
        regionLinks?.stop()
        if reason.isForGood {
            files.write(RefusalFile.name, Array(reason.description.utf8), for: loop).whenFailure { [logger] error in
                logger.critical("cannot write the refusal to disk", metadata: ["error": "\(error)"])
            }
        }
        end.yield()
    }

    private func adopt(_ record: EpochRecord) {
        health.adopt(record)
        let table = RingTable(record)
        ownedSlots = table.slots(of: local.id).count
        logger.notice(
            "ring adopted",
            metadata: [
                "epoch": "\(record.number)", "cluster": "\(record.clusterID)", "members": "\(record.members.count)",
                "slots": "\(ownedSlots)", "version": "\(record.clusterVersion)",
            ])
        let known = machine.members.map(\.description.id)
        identityGuard.with { $0.keep(only: known) }
        for (shard, peers) in zip(shards, peers) {
            // Loops that share arrays would contend for their reference counts.
            let own: RingTable = RingTable(record)
            shard.loop.execute {
                peers.adopt(record.clusterID)
                shard.adopt(own)
            }
        }
        media.adopt(table, of: record.clusterID)
        linkRegions(of: record)
    }

    // MARK: Events

    func received(_ datagram: GossipDatagram, from endpoint: IPEndpoint) {
        if keys.keyring != nil, let own = machine.record?.clusterID { foreignGossip.note(sealed: datagram, in: own) }
        step { machine, actions in machine.received(datagram, from: endpoint, now: .now, into: &actions) }
    }

    /// A peer's hello arrived, on any loop.
    func peerOffered(_ offer: VersionOffer, from peer: NodeID) {
        loop.execute { [self] in step { machine, actions in machine.offered(offer, by: peer, into: &actions) } }
    }

    /// A message about the cluster arrived over a link, on any loop.
    func peerSent(_ message: ControlMessage, from peer: NodeID) {
        loop.execute { [self] in
            switch message {
            case .fetchRing, .ring, .prepareEpoch, .prepareRescue, .epochPromised, .acceptEpoch, .epochAccepted,
                .epochConflict,
                .merged:
                step { machine, actions in machine.received(message, from: peer, now: .now, into: &actions) }
            case .askStatus(let token):
                sendStatus(token: token, to: [peer])
            case .status(let token, let status):
                received(status, token: token, from: peer)
            }
        }
    }

    /// This node has copied all its data of a slot to disk. Called by a shard, on any loop.
    func slotMerged(slot: Slot, version: SlotVersion) {
        loop.execute { [self] in
            step { machine, actions in
                machine.slotMerged(slot, version: version, now: .now, into: &actions)
            }
        }
    }

    // MARK: Operators

    /// Creates a cluster from the waiting nodes.
    func initialize(expected: Int, slotCount: SlotCount, restoration: Restoration?, timeout: TimeSpan) async
        -> InitAnswer
    {
        await loop.answer { [self] reply in
            let token = takeToken()
            initAnswers[token] = reply
            step { machine, actions in
                machine.initRequested(
                    token: token, expected: expected, slotCount: slotCount, restoration: restoration,
                    timeout: timeout, now: .now, into: &actions)
            }
        }
    }

    /// Changes the ring. Returns once the change is decided or refused.
    func change(_ request: RingRequest) async throws(RingRequestError) -> RingChangeAnswer {
        let result: Result<RingChangeAnswer, RingRequestError> = await loop.answer { [self] reply in
            do throws(RingRequestError) {
                let change = try machine.change(for: request)
                let token = takeToken()
                changeAnswers[token] = { reply(.success($0)) }
                logger.notice("a change of the ring was requested", metadata: ["change": "\(request)"])
                step { machine, actions in
                    machine.changeRequested(token: token, change, now: .now, into: &actions)
                }
            } catch {
                reply(.failure(error))
            }
        }
        return try result.get()
    }

    /// Reads a value from the machine.
    func read<Value: Sendable>(_ value: @escaping @Sendable (borrowing ControlMachine) -> Value) async -> Value {
        await loop.value { [self] in value(machine) }
    }

    /// A new token that identifies one operator's request.
    func takeToken() -> UInt64 {
        lastToken += 1
        return lastToken
    }

    // MARK: Stopping

    /// Tells the others that this node is leaving. A node that must not serve says nothing: the others would take it
    /// for the node whose identity it has.
    func drain() {
        loop.assertInEventLoop()
        isDraining = true
        publishHealth()
        fileHandoff?.cancel()
        guard refusal == nil else { return }
        step { machine, actions in machine.leave(now: .now, into: &actions) }
    }

    func stop() {
        timer?.cancel()
        keeping?.cancel()
        watching?.cancel()
        comparing?.cancel()
        measuring?.cancel()
        regionLinks?.stop()
        gossip = nil
        saveIncarnations(isLast: true)
    }
}
