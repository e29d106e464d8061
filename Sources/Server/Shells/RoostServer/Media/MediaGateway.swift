import Logging
import NIOCore
import RoostAPI
import RoostAdmin
import RoostCore
import RoostFiles
import RoostMedia
import RoostRing
import RoostStorage
import RoostTransport
import Synchronization

/// Connects the media of all nodes: asks the owners of a file, and answers other nodes from this node's disk.
///
/// It has an event loop of its own, so that files never delay messages.
final class MediaGateway: MediaService, @unchecked Sendable {
    // `@unchecked`: all members except the constants are only accessed on `loop`.

    private typealias Calls = OwnerCalls<Caller, Request, MediaReply>
    private typealias Caller = CheckedContinuation<CallResult<MediaReply>, Never>

    private struct Request: Sendable {
        let head: MediaRequest
        let body: ByteBuffer
    }

    private static let retryInterval = TimeSpan.seconds(2)
    /// Calls that can be open at once. Each holds at most `MediaRequest.bodyBytesMax`.
    private static let callsMax = 1024

    let limits: MediaLimits
    let tls: PeerTLS?
    let regionCalls: RegionCalls
    /// Receives the files of the cluster; `nil` to keep them on the nodes.
    let bucket: MediaBucket?
    /// Only nodes of the same cluster may connect. Read on any thread.
    private let cluster = Mutex(ClusterID(high: 0, low: 0))
    private let node: NodeID
    private let loop: any EventLoop
    let store: MediaStore
    private let counters: NodeCounters
    private let logger: Logger
    private let keeper = Mutex<Task<Void, Never>?>(nil)
    private let accounts = Mutex<(any RegisterService)?>(nil)
    /// When files are compared with other nodes. This node stands for the slots that it does not own.
    let comparisons = Mutex(ComparisonSchedule())
    /// Files that other owners have offered, and that this node lacks.
    let missing = Mutex(MissingFiles())
    /// The files of ``missing`` in the order of their offers. That table limits their number.
    let missingFiles: AsyncStream<FileID>
    private let newMissingFiles: AsyncStream<FileID>.Continuation
    private var calls = Calls(retryInterval: MediaGateway.retryInterval, callsMax: MediaGateway.callsMax)
    private var ring: RingTable?
    /// Files follow a new ring later than messages do.
    private var former = FormerOwners()
    /// Nodes that have offered files. After a restart, this node does not know them as former owners.
    private var sources: Set<NodeID> = []
    private var addresses: [(node: NodeID, address: String)] = []
    private var links: [NodeID: MediaLink] = [:]
    private var repeated = RepeatedMessageFilter()
    private var timer: Scheduled<Void>?
    private var timerDeadline = Instant.distantFuture

    init(
        node: NodeID, store: MediaStore, bucket: MediaBucket?, limits: MediaLimits, loop: any EventLoop,
        tls: PeerTLS?, counters: NodeCounters, logger: Logger
    ) {
        self.node = node
        self.store = store
        self.bucket = bucket
        self.limits = limits
        self.loop = loop
        self.tls = tls
        regionCalls = RegionCalls(tls: tls, loop: loop)
        self.counters = counters
        self.logger = logger
        (missingFiles, newMissingFiles) = AsyncStream.makeStream()
    }

    // MARK: Cluster

    /// The record, with new holds for a picture in use; `nil` if it has run out, and that is not known.
    /// Unless `early`, a record that still keeps its file stays as it is.
    func prolonged(_ record: StoredFile, of file: FileID, early: Bool = false) async -> StoredFile? {
        guard early || !record.isKept(at: ExpiryClock.now), !record.avatarOwners(endingBefore: .highest).isEmpty
        else { return record }
        return await registers?.prolonged(record, of: file, lifetime: .days(limits.days), at: WallClock.now)
    }

    /// Whether a record on this disk says rightly if its file is needed. If not, it is renewed, or nobody knows yet.
    func confirms(_ listing: MediaListing) async -> Bool {
        let record: StoredFile? = await prolonged(listing.record, of: listing.file)
        if let record, record != listing.record { store.adopt(listing.file, record) }
        return record == listing.record
    }

    /// Uses a new ring.
    func adopt(_ ring: RingTable, of cluster: ClusterID) {
        self.cluster.withLock { $0 = cluster }
        bucket?.use(cluster)
        regionCalls.adopt(ring.regions, of: cluster)
        loop.execute { [self] in
            if let previous = self.ring { former.adopt(ring, after: previous) }
            if ring.epoch != self.ring?.epoch { comparisons.withLock { $0.adopt(ring.members.map(\.id) + [node]) } }
            self.ring = ring
            updateLinks()
            step { calls, actions in calls.adopt(ring, now: .now, into: &actions) }
        }
    }

    /// Uses these addresses of other nodes. Only owners and former owners are connected: others have no files.
    func link(to addresses: [(node: NodeID, address: String)]) {
        loop.execute { [self] in
            self.addresses = addresses
            sources.formIntersection(addresses.map(\.node))
            updateLinks()
        }
    }

    private func link(toSource peer: NodeID) {
        guard links[peer] == nil, addresses.contains(where: { $0.node == peer }) else { return }
        sources.insert(peer)
        updateLinks()
    }

    private func updateLinks() {
        let members = Set((ring?.members ?? []).map(\.id)).union(sources)
        let targets = addresses.filter { target in
            target.node != node && (members.contains(target.node) || former.contains(target.node))
        }
        for link in links.values where !targets.contains(where: { $0.node == link.peer && $0.address == link.address })
        {
            link.close()
            links[link.peer] = nil
        }
        for target in targets where links[target.node] == nil {
            links[target.node] = MediaLink(to: target.node, at: target.address, on: loop, delegate: self)
        }
    }

    /// Looks after the files on disk until ``close()``.
    func startKeeper(uploaded: AsyncStream<MediaKeeper.Upload>, losses: LossLedger) {
        let keeper = MediaKeeper(node: node, gateway: self, store: store, uploaded: uploaded, logger: logger)
        self.keeper.withLock { $0 = Task { await keeper.run(losses: losses) } }
    }

    /// Waits until the owners have this node's files. Returns false if the task is cancelled first.
    func handOffFiles() async -> Bool {
        await FileHandoff(node: node, gateway: self, store: store, logger: logger).run()
    }

    /// Accounts and groups, which may show files as their pictures. `nil` while the node starts.
    var registers: (any RegisterService)? {
        get { accounts.withLock { $0 } }
        set { accounts.withLock { $0 = newValue } }
    }

    func open(_ file: FileID) async -> FileOnDisk? {
        guard let open = await store.open(file) else { return nil }
        return FileOnDisk(descriptor: open.descriptor) { [store] range in
            await store.load(range, of: open)
        } release: { [store] in
            store.close(open)
        }
    }

    /// Closes the connections to other nodes and finishes all writes.
    func close() async throws {
        keeper.withLock { $0?.cancel() }
        try await loop.submit { [self] in
            for link in links.values { link.close() }
            links = [:]
            addresses = []
            step { calls, actions in calls.close(into: &actions) }
            timer?.cancel()
        }.get()
        try await bucket?.close()
        store.close()
    }

    // MARK: Calls

    func ask(
        _ request: MediaRequest, body: ByteBuffer, goal: CallGoal, without excluded: [NodeID], timeout: TimeSpan
    ) async -> CallResult<MediaReply> {
        guard let file = request.file else { preconditionFailure("only a file has owners") }
        let result = await call { [self] calls, caller, actions in
            let slot = ring?.slot(of: file) ?? Slot(0)
            calls.start(
                Request(head: request, body: body), slot: slot, goal: goal, for: caller, without: excluded,
                preferring: node, timeout: timeout, now: .now, into: &actions)
        }
        switch request {
        case .delete:
            var result: CallResult<MediaReply> = result
            if result.isGone, let holders = await search(for: file, after: result)?.holders {
                // Their records take the deletion to the owners.
                let late: CallResult<MediaReply> = await askBriefly(request, of: holders)
                if late.end != .reached || late.hasFailure { return CallResult(.timedOut) }
                if !late.accepted.isEmpty { result = late }
            }
            if result.end == .reached { bucket?.add(.delete(file, expired: nil)) }
            return result
        case .claim:
            // After a change of the ring, the bytes may still be with the previous owners.
            guard let nodes = await formerOwners(of: file) else { return result }
            let former = await ask(
                request, of: nodes, goal: .answers(grace: .milliseconds(100)), timeout: min(timeout, .seconds(1)))
            return result.adding(former)
        case .find:
            guard let search = await search(for: file, after: result), search.isKept, let holders = search.holders
            else { return result }
            // The reads that follow go there without a search.
            loop.execute { [self] in if let ring { former.note(holders, of: ring.slot(of: file)) } }
            return await ask(request, of: holders, timeout: timeout)
        case .read, .readUpload:
            guard result.end == .refused, let nodes = await formerOwners(of: file) else { return result }
            let former = await ask(request, of: nodes, timeout: timeout)
            return former.end == .reached ? former : result
        case .begin, .append, .sync, .abandon, .copy, .compare, .list, .describe, .restore, .adopt: return result
        }
    }

    private func search(for file: FileID, after result: CallResult<MediaReply>) async -> FileSearch? {
        guard result.end == .refused, let owners = result.owners else { return nil }
        return await FileSearch(for: file, besides: owners, through: self)
    }

    /// Asks nodes that may be gone, all at once.
    func askBriefly(_ request: MediaRequest, of nodes: Owners) async -> CallResult<MediaReply> {
        await ask(request, of: nodes, goal: .answers(grace: .seconds(1)), timeout: .seconds(1))
    }

    var filesMove: Bool { bucket != nil }

    func readMoved(_ file: FileID, _ range: Range<Int>) async throws -> ByteBuffer? {
        try await bucket?.read(file, range)
    }

    /// Asks certain nodes. For the goal `one`, this happens one after the other, until one accepts.
    func ask(
        _ request: MediaRequest, body: ByteBuffer = ByteBuffer(), of nodes: Owners, goal: CallGoal = .one,
        timeout: TimeSpan
    ) async -> CallResult<MediaReply> {
        await call { calls, caller, actions in
            calls.start(
                Request(head: request, body: body), of: nodes, goal: goal, for: caller, timeout: timeout,
                now: .now, into: &actions)
        }
    }

    /// The current ring.
    func currentRing() async -> RingTable? {
        await loop.value { self.ring }
    }

    /// This node, and all others that may have files.
    func linkedNodes() async -> [NodeID] {
        await loop.value { [self] in [node] + links.keys.sorted() }
    }

    /// The owners of a file; `nil` without a ring.
    func owners(of file: FileID) async -> Owners? {
        await currentRing().map { $0.owners(of: $0.slot(of: file)) }
    }

    /// The latest nodes that owned a file earlier and do not own it now.
    private func formerOwners(of file: FileID) async -> Owners? {
        await loop.value { [self] in ring.flatMap { former.owners(of: $0.slot(of: file)) } }
    }

    private func call(
        _ start: @escaping @Sendable (inout Calls, Caller, inout [Calls.Action]) -> Void
    ) async -> CallResult<MediaReply> {
        await withCheckedContinuation { caller in
            loop.execute { [self] in
                step { calls, actions in start(&calls, caller, &actions) }
            }
        }
    }

    private func step(_ event: (inout Calls, inout [Calls.Action]) -> Void) {
        loop.assertInEventLoop()
        var actions: [Calls.Action] = []
        event(&calls, &actions)
        var index = 0
        while index < actions.count {
            carryOut(actions[index], &actions)
            index += 1
        }
        schedule()
    }

    private func carryOut(_ action: Calls.Action, _ actions: inout [Calls.Action]) {
        switch action {
        case .finished(let caller, let result):
            caller.resume(returning: result)
        case .send(let call, let request, let owner), .resend(let call, let request, let owner):
            if owner == node {
                store.perform(request.head, body: request.body) { [self] answer, body in
                    loop.execute { [self] in answered(call.number, by: node, answer, body) }
                }
            } else if links[owner]?.send(call.number, request.head, request.body) != true {
                calls.failed(call, at: owner, now: .now, into: &actions)
            }
        }
    }

    private func schedule() {
        let deadline = calls.nextDeadline
        guard deadline < timerDeadline else { return }
        timer?.cancel()
        timerDeadline = deadline
        let pause = Int64(clamping: deadline.since(Instant.now).nanoseconds)
        timer = loop.assumeIsolated().scheduleTask(in: .nanoseconds(pause)) { [self] in
            timerDeadline = .distantFuture
            step { calls, actions in calls.timerFired(now: .now, into: &actions) }
        }
    }
}

extension MediaGateway: MediaLinkDelegate {
    func mediaHello(to peer: NodeID) -> MediaHello {
        MediaHello(cluster: cluster.withLock { $0 }, from: node, to: peer)
    }

    func answered(_ number: UInt64, by peer: NodeID, _ answer: MediaAnswer, _ body: ByteBuffer) {
        step { calls, actions in
            calls.answered(
                CallID(number: number), by: peer, MediaReply(answer, body), isAccepted: answer.isAccepted,
                now: .now, into: &actions)
        }
    }

    func lost(_ numbers: [UInt64], to peer: NodeID) {
        step { calls, actions in
            for number in numbers {
                calls.failed(CallID(number: number), at: peer, now: .now, into: &actions)
            }
        }
    }

    func mediaLinkUp(to peer: NodeID) {
        comparisons.withLock {
            $0.reopenAll(with: peer)
            $0.reopenAll(with: node)
        }
        step { calls, actions in calls.reachable(peer, now: .now, into: &actions) }
    }
}

extension MediaGateway: MediaPortDelegate {
    var mediaLoop: any EventLoop { loop }

    func accepts(_ hello: MediaHello) -> Bool {
        let cluster = cluster.withLock { $0 }
        return hello.to == node && hello.cluster == cluster && !cluster.isZero
    }

    func perform(
        _ request: MediaRequest, of peer: NodeID, body: ByteBuffer,
        reply: @escaping @Sendable (MediaAnswer, ByteBuffer) -> Void
    ) {
        store.perform(request, body: body) { [self] answer, bytes in
            if case .copy(let file, let record) = request, answer == .refused(.gone) {
                loop.execute { [self] in link(toSource: peer) }
                switch missing.withLock({ $0.add(file, record, from: peer) }) {
                case .new: newMissingFiles.yield(file)
                case .known: break
                case .full: return reply(.refused(.busy), bytes)
                }
            }
            reply(answer, bytes)
        }
    }

    func answerRegion(_ question: [UInt8]) async -> [UInt8] { await regionCalls.reply(to: question) }

    func mediaPeerMisbehaved(_ address: String, _ text: String) {
        counters.peerRefused()
        loop.execute { [self] in
            guard let text = repeated.complaint(text, about: address, now: .now) else { return }
            logger.warning("media peer \(text)", metadata: ["address": "\(address)"])
        }
    }
}

extension RingTable {
    func slot(of file: FileID) -> Slot { slotCount.slot(of: file.description) }
}

extension CallResult<MediaReply> {
    /// Whether a node has refused although it may have the file.
    fileprivate var hasFailure: Bool { refused.contains { $0.answer.answer != .refused(.gone) } }

    /// Adds the answers of former owners. Ignores those that do not know the upload.
    fileprivate func adding(_ former: CallResult<MediaReply>) -> CallResult<MediaReply> {
        CallResult(
            end, of: owners, accepted: accepted + former.accepted,
            refused: refused + former.refused.filter { $0.answer.answer != .refused(.gone) }, excluded: excluded)
    }
}
