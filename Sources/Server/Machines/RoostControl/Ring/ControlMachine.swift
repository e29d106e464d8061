import OrderedCollections
import RoostConsensus
import RoostCore
import RoostMembership
import RoostRing

/// A node's knowledge of the cluster: the members, from gossip, and the decided ring, from its record.
///
/// A node without a ring waits. `roost init` on one of the waiting nodes creates the cluster and its first ring. The
/// others learn the epoch by gossip, fetch the record over a link, check it, write it to disk and adopt it. Gossip
/// alone never changes who owns a slot.
public struct ControlMachine: Sendable {
    /// How long an `init` waits for the expected nodes by default. Less than the usual timeout of a proxy or client.
    public static let initTimeout = TimeSpan.seconds(20)
    /// How long to wait for a ring record before asking again.
    private static let fetchRetryInterval = TimeSpan.seconds(1)
    /// How often the same peer is asked. Gossip soon names another one.
    private static let fetchTriesMax = 3

    /// This node.
    public let local: MemberDescription
    /// The current ring; `nil` while the node waits for one.
    public private(set) var record: EpochRecord?
    /// The versions that this node and the others support.
    public internal(set) var versions: KnownVersions
    private var recordHash: [UInt8] = []
    /// A new record that is being written to disk and will then be adopted.
    var undecided: EpochRecord?
    private var membership: MembershipMachine
    var random: SeededRandom
    private var initialization: Initialization?
    private var fetch: Fetch?
    /// The latest ring that was refused. It is not fetched again.
    private var refusedEpoch: Epoch = 0
    private var membershipActions: [MembershipAction] = []
    var nextToken: UInt64 = 0

    // MARK: Deciding
    /// This node's vote on the next epoch.
    var vote: EpochVote?
    var roundWatch: RoundWatch
    /// Answers that must wait until a vote is on disk.
    var unsentAnswers: [UInt64: (peer: NodeID, message: ControlMessage)] = [:]
    var changes: [WaitingChange] = []
    var proposal: Proposal?
    /// The latest record proposed for the first waiting change, until its outcome is known.
    var proposedChange: EpochRecord?
    /// Whether a voter may have accepted that record.
    var mayHaveAccepted = false
    /// The latest request about an epoch after the next one. Handled once this node has caught up.
    var heldBack: (peer: NodeID, message: ControlMessage)?
    /// Whether the record being written was decided here. If so, it is then sent to all other nodes.
    var spreadNext = false

    // MARK: Moving
    var ownMerged: OrderedDictionary<Slot, SlotVersion> = [:]
    var mergeReports: [Slot: MergeReports] = [:]
    var adoptedAt = Instant.zero
    /// The final owners of all slots under the current record. Computed when first needed.
    var handoffTarget: [[NodeID]]?
    var lastAdvance = Instant.zero
    /// Whether an event since the last step may have made the next one possible.
    var mayAdvance = false
    var nextDrive = Instant.distantFuture
    var nextReport = Instant.distantFuture

    /// An `init` that waits for nodes.
    private struct Initialization: Sendable {
        let token: UInt64
        let expected: Int
        let slotCount: SlotCount
        let restoration: Restoration?
        let deadline: Instant
    }

    /// A ring record that is being fetched.
    private struct Fetch: Sendable {
        let epoch: Epoch
        var peer: NodeID
        var retryAt: Instant
        var tries = 1
    }

    /// Restores the state from disk.
    /// - Parameters:
    ///   - local: this node.
    ///   - record: the ring on disk; `nil` if the node waits for one.
    ///   - vote: the vote on disk, if any.
    ///   - seeds: addresses of peers, `host:port`. They may be wrong, dead, duplicated or this node's own.
    ///   - offer: what this program supports.
    ///   - settings: the timing of the gossip.
    ///   - random: the source for random choices.
    public init(
        local: MemberDescription, record: EpochRecord?, vote: EpochVote? = nil, seeds: [String],
        offer: VersionOffer = VersionOffer(),
        settings: MembershipSettings = MembershipSettings(), random: SeededRandom
    ) {
        var random = random
        self.local = local
        versions = KnownVersions(node: local.id, own: offer)
        membership = MembershipMachine(
            local: local, seeds: seeds, settings: settings, random: SeededRandom(seed: random.next()))
        self.random = random
        self.vote = vote
        roundWatch = RoundWatch(node: local.id)
        if let record { use(record) }
    }

    private mutating func use(_ record: EpochRecord) {
        self.record = record
        recordHash = record.hash
        membership.adoptRing(
            cluster: record.clusterID, epoch: record.number, hash: recordHash,
            members: record.members.map {
                MemberDescription(
                    id: $0.id, name: $0.name, zone: $0.zone, address: $0.address, clientAddress: $0.clientAddress,
                    boot: 0)
            })
    }

    /// The cluster of this node; all zero while it waits for one.
    public var cluster: ClusterID { record?.clusterID ?? ClusterID(high: 0, low: 0) }

    /// The nodes known from gossip, including this one, by id.
    public var members: [MemberStatusEntry] { membership.members }

    // MARK: Time

    /// When to call ``timerFired(now:into:)`` next.
    public var nextDeadline: Instant {
        var deadline = membership.nextDeadline
        if let fetch { deadline = min(deadline, fetch.retryAt) }
        if let initialization { deadline = min(deadline, initialization.deadline) }
        if let proposal { deadline = min(deadline, proposal.proposer.nextDeadline) }
        for change in changes { deadline = min(deadline, change.deadline) }
        return min(deadline, nextDrive, nextReport, roundWatch.nextDeadline)
    }

    /// Starts gossip and links.
    public mutating func start(now: Instant, into actions: inout [ControlAction]) {
        if let record {
            actions.append(.adopt(record))
            beginHandoff(now: now)
        }
        roundWatch.restart(with: vote, after: record, now: now)
        gossip(now: now, into: &actions) { membership, output in membership.start(now: now, into: &output) }
        link(into: &actions)
    }

    /// Handles everything that is due.
    public mutating func timerFired(now: Instant, into actions: inout [ControlAction]) {
        if now >= membership.nextDeadline {
            gossip(now: now, into: &actions) { membership, output in membership.timerFired(now: now, into: &output) }
        }
        if let late = fetch, now >= late.retryAt {
            if late.tries < ControlMachine.fetchTriesMax {
                ask(late.peer, for: late.epoch, now: now, into: &actions)
                fetch?.tries = late.tries + 1
            } else {
                fetch = nil
            }
        }
        if let initialization, now >= initialization.deadline {
            self.initialization = nil
            let found = candidates().count
            actions.append(
                .initAnswer(
                    token: initialization.token, .tooFewNodes(found: found, expected: initialization.expected)))
        }
        tickDecisions(now: now, into: &actions)
        tickHandoff(now: now, into: &actions)
    }

    /// Announces that this node is stopping, so that the others need not detect it.
    public mutating func leave(now: Instant, into actions: inout [ControlAction]) {
        gossip(now: now, into: &actions) { membership, output in membership.leave(now: now, into: &output) }
    }

    // MARK: Gossip

    /// Handles a gossip datagram.
    public mutating func received(
        _ datagram: GossipDatagram, from endpoint: IPEndpoint, now: Instant, into actions: inout [ControlAction]
    ) {
        gossip(now: now, into: &actions) { membership, output in
            membership.received(datagram, from: endpoint, now: now, into: &output)
        }
    }

    /// Keeps this node's identity after a reported conflict: no other process was found, or the other one has to stop.
    public mutating func identityUpheld(now: Instant, into actions: inout [ControlAction]) {
        gossip(now: now, into: &actions) { membership, output in membership.identityUpheld(into: &output) }
    }

    private mutating func gossip(
        now: Instant, into actions: inout [ControlAction],
        _ event: (inout MembershipMachine, inout [MembershipAction]) -> Void
    ) {
        var output: [MembershipAction] = exchange(&membershipActions, with: [])
        event(&membership, &output)
        var isChanged = false
        for action in output {
            switch action {
            case .send(let datagram, let target):
                actions.append(.sendDatagram(datagram, to: target))
            case .memberJoined, .memberRestarted:
                isChanged = true
            case .memberChanged(let node, let status):
                isChanged = true
                mayAdvance = true
                actions.append(.memberChanged(node, status))
            case .peerHasNewerEpoch(let epoch, from: let peer):
                if epoch > refusedEpoch, fetch.map({ $0.epoch < epoch }) ?? true {
                    ask(peer, for: epoch, now: now, into: &actions)
                }
            case .identityConflict(let address):
                actions.append(.identityConflict(address: address))
            case .dropped(let reason):
                if case .epochForked(let epoch, let node) = reason {
                    actions.append(.forked(epoch, from: node))
                    // One of the two may have to stop. Their records will decide that.
                    if fetch == nil { ask(node, for: epoch, now: now, into: &actions) }
                }
                actions.append(.datagramDropped(reason))
            }
        }
        output.removeAll(keepingCapacity: true)
        membershipActions = output
        if isChanged {
            link(into: &actions)
            finishInitialization(now: now, into: &actions)
        }
    }

    /// Keeps links to all ring members and all nodes known from gossip.
    private func link(into actions: inout [ControlAction]) {
        let peers = membership.members.filter { $0.description.id != local.id }.map {
            ControlAction.Peer(node: $0.description.id, address: $0.description.address)
        }
        actions.append(.link(peers))
    }

    // MARK: The first ring

    /// Starts creating a cluster as soon as `expected` nodes are waiting. The ring's `slotCount` can never be changed.
    public mutating func initRequested(
        token: UInt64, expected: Int, slotCount: SlotCount, restoration: Restoration? = nil,
        timeout: TimeSpan = initTimeout, now: Instant, into actions: inout [ControlAction]
    ) {
        if let record {
            actions.append(.initAnswer(token: token, .exists(cluster: record.clusterID, epoch: record.number)))
            return
        }
        guard initialization == nil, undecided == nil else {
            actions.append(.initAnswer(token: token, .busy))
            return
        }
        initialization = Initialization(
            token: token, expected: max(1, expected), slotCount: slotCount, restoration: restoration,
            deadline: now + timeout)
        finishInitialization(now: now, into: &actions)
    }

    /// The responsive nodes that wait for a ring, including this one, by id.
    private func candidates() -> [MemberDescription] {
        membership.members.filter { $0.status == .alive && $0.cluster.isZero }.map(\.description)
    }

    private mutating func finishInitialization(now: Instant, into actions: inout [ControlAction]) {
        guard let initialization, undecided == nil else { return }
        let nodes = candidates()
        guard nodes.count >= initialization.expected else { return }
        let members = nodes.map {
            Member(id: $0.id, name: $0.name, zone: $0.zone, address: $0.address, clientAddress: $0.clientAddress)
        }
        do throws(RingError) {
            let record = try EpochRecord.first(
                clusterID: UniqueID.random(using: &random), members: members, slotCount: initialization.slotCount,
                clusterVersion: versions.firstVersion(for: nodes.map(\.id)), restoration: initialization.restoration)
            undecided = record
            actions.append(.persist(record))
        } catch {
            self.initialization = nil
            actions.append(.initAnswer(token: initialization.token, .impossible(error)))
        }
    }

    /// Handles a ring record that is on disk now.
    public mutating func persisted(_ record: EpochRecord, now: Instant, into actions: inout [ControlAction]) {
        guard undecided == record else { return }
        undecided = nil
        fetch = nil
        let before = self.record
        use(record)
        roundWatch.restart(with: vote, after: record, now: now)
        broadcast(record, after: before, into: &actions)
        endOvertakenProposals(into: &actions)
        let gone = (before?.members ?? []).filter { member in !record.members.contains { $0.id == member.id } }
        refuseReturns(of: gone, into: &actions)
        guard record.members.contains(where: { $0.id == local.id }) else {
            return actions.append(.removed(record))
        }
        actions.append(.adopt(record))
        link(into: &actions)
        beginHandoff(now: now)
        if let initialization {
            self.initialization = nil
            actions.append(.initAnswer(token: initialization.token, .made(record)))
        }
        if let held = heldBack.take() {
            decisionReceived(held.message, from: held.peer, now: now, into: &actions)
        }
        proposeNext(now: now, into: &actions)
    }

    /// Sends a ring that was decided here to all members, including those that it removes. Gossip would take longer.
    private mutating func broadcast(
        _ record: EpochRecord, after before: EpochRecord?, into actions: inout [ControlAction]
    ) {
        guard spreadNext || before == nil && initialization != nil else { return }
        spreadNext = false
        let bytes = record.encode()
        let gone = before?.members.filter { old in !record.members.contains { $0.id == old.id } } ?? []
        for member in record.members + gone where member.id != local.id {
            actions.append(.send(member.id, .ring(bytes)))
        }
    }

    // MARK: Learning of rings

    private mutating func ask(_ peer: NodeID, for epoch: Epoch, now: Instant, into actions: inout [ControlAction]) {
        fetch = Fetch(epoch: epoch, peer: peer, retryAt: now + ControlMachine.fetchRetryInterval)
        actions.append(.send(peer, .fetchRing))
    }

    /// Handles a message about the ring from another node.
    public mutating func received(
        _ message: ControlMessage, from peer: NodeID, now: Instant, into actions: inout [ControlAction]
    ) {
        switch message {
        case .fetchRing:
            guard let record else { return }
            actions.append(.send(peer, .ring(record.encode())))
        case .ring(let bytes):
            learn(bytes, from: peer, now: now, into: &actions)
        case .prepareEpoch, .prepareRescue, .epochPromised, .acceptEpoch, .epochAccepted, .epochConflict:
            decisionReceived(message, from: peer, now: now, into: &actions)
        case .merged(let slots):
            mergeReported(slots, by: peer)
        case .askStatus, .status:
            // Handled by the shells, which have these numbers.
            break
        }
    }

    /// Accepts a ring record if it is newer than the current one and descends from it.
    mutating func learn(
        _ bytes: [UInt8], from peer: NodeID, now: Instant, into actions: inout [ControlAction]
    ) {
        // One at a time. Gossip will report a later one again.
        guard undecided == nil else { return }
        let learned: EpochRecord
        do throws(RingError) {
            if let version = try versions.unsupportedVersion(of: bytes, current: record) {
                return actions.append(.unsupportedVersion(version))
            }
            learned = try EpochRecord(decoding: bytes)
        } catch {
            actions.append(.ringRefused(from: peer, .malformed(error)))
            return
        }
        if let record, learned.rescue != record.rescue, learned.isForked(from: record) {
            return resolveFork(learned, own: record, from: peer, into: &actions)
        }
        if let record, learned.number <= record.number {
            if learned.isForked(from: record) {
                fetch = nil
                actions.append(.forked(learned.number, from: peer))
            }
            return
        }
        if let refusal = refusal(of: learned) {
            fetch = nil
            refusedEpoch = max(refusedEpoch, learned.number)
            // While a node waits for a ring, it also hears of rings that do not concern it.
            if record != nil { actions.append(.ringRefused(from: peer, refusal)) }
            return
        }
        undecided = learned
        actions.append(.persist(learned))
    }

    /// Resolves a fork between two chains of the same cluster: the one with the later rescue wins.
    private mutating func resolveFork(
        _ learned: EpochRecord, own: EpochRecord, from peer: NodeID, into actions: inout [ControlAction]
    ) {
        fetch = nil
        guard learned.rescue < own.rescue else { return actions.append(.outvoted(learned)) }
        refusedEpoch = max(refusedEpoch, learned.number)
        actions.append(.send(peer, .ring(own.encode())))
    }

    private func refusal(of learned: EpochRecord) -> ControlAction.RingRefusal? {
        guard let record else {
            return learned.members.contains { $0.id == local.id } ? nil : .notAMember(epoch: learned.number)
        }
        guard learned.descends(from: record) else { return .doesNotFollow(epoch: learned.number) }
        // Sessions and operations refer to owners by position, and start again only when the slot's version changes.
        let (old, new) = (RingTable(record), RingTable(learned))
        for slot in new.slotCount.slots where new.version(of: slot) <= old.version(of: slot) {
            guard new.version(of: slot) == old.version(of: slot), new.owners(of: slot) == old.owners(of: slot) else {
                return .malformed(.invalid("slot \(slot.index) has changed without a higher version"))
            }
        }
        return nil
    }
}
