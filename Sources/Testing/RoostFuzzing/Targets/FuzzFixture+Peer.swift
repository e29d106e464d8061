import RoostConsensus
import RoostControl
import RoostCore
import RoostMembership
import RoostMessages
import RoostNode
import RoostPeerCodec
import RoostRing
import RoostSimulator

/// Runs inputs for the peer port.
extension FuzzFixture {
    private static let incarnation = NodeIncarnation(boot: 2, process: 1, position: 5)

    func hearPeer(_ sequence: FrameSequence) throws -> Bool {
        let first = sequence.steps[0]
        guard !first.options.contains(.secondFormat) else { return try MediaInput.run(sequence) }
        guard first.frame.first != RegionInput.mark else { return try RegionInput.run(sequence) }
        let decoded = sequence.steps.compactMap { FuzzFixture.decoded($0.frame) }
        guard decoded.count == sequence.steps.count,
            let sample = frames.sample(of: FuzzFixture.kind(ofPeerFrame: first.frame), choice: sequence.moment),
            case .peerFrame(let shard, let control, let recordedPeer, let bytes, let now) = sample.event,
            let recorded = FuzzFixture.decoded(bytes)
        else { return false }
        var shards = MachineHarness(shard, now: now)
        var controls = MachineHarness(control, now: now)
        var identity = FuzzFixture.identityGuard(of: shard.node, now: now)

        func receive(_ frame: PeerFrame, from peer: NodeID) {
            if case .message(.reply(let reply)) = frame, case .page(let page) = reply.kind, !page.bundles.isEmpty {
                shards.hasClaimedEntries = true
            }
            switch frame {
            case .message(let message): shards.step { $0.peerSent(message, from: peer, now: $1, into: &$2) }
            case .relayed(let relayed): receive(.message(relayed.message), from: relayed.origin.node)
            case .control(let message):
                let epoch = controls.machine.record?.number
                controls.step { $0.received(message, from: peer, now: $1, into: &$2) }
                guard let record = controls.machine.record, record.number != epoch,
                    record.members.contains(where: { $0.id == shard.node })
                else { return }
                shards.step { $0.ringAdopted(RingTable(record), now: $1, into: &$2) }
                shards.advanceTime(by: [.seconds(2)])
            case .hello(let hello):
                if case .accepted = identity.validate(hello, cluster: control.cluster) {
                    identity.record(hello.incarnation, of: hello.node)
                }
                _ = identity.hello(to: hello.node, cluster: control.cluster, position: 6)
            case .ping, .pong, .question: break
            }
        }

        for (frame, step) in zip(decoded, sequence.steps) {
            let options = step.options
            let peer = options.sender(
                recordedPeer, or: [NodeID(high: 9, low: 9)] + control.members.map(\.description.id))
            shards.shell.apply(options)
            controls.shell.apply(options)
            receive(options.contains(.addressed) ? frame.addressed(like: recorded, shard.ring) : frame, from: peer)
            if options.contains(.thenRecorded) { receive(recorded, from: recordedPeer) }
            if options.contains(.badConnection), peer != shard.node {
                shards.step { $0.nodeUnreachable(peer, now: $1, into: &$2) }
                shards.step { $0.nodeRestarted(peer, now: $1, into: &$2) }
                shards.step { $0.nodeReachable(peer, now: $1, into: &$2) }
            }
            if case .message = frame { shards.advanceTime(by: options.pauses) }
            if case .control = frame { controls.advanceTime(by: options.pauses) }
        }
        return true
    }

    var peerSeeds: [FrameSequence] {
        var others: [PeerFrame] = [.ping(nonce: 1, position: 1), .pong(nonce: 1)]
        others.append(.question(QuestionFrame(.question, token: 1, topic: "figures", body: [1])))
        if case .peerFrame(let shard, let control, let peer, _, let now) = frames.all.first?.sample.event {
            var identity = FuzzFixture.identityGuard(of: peer, now: now)
            identity.record(FuzzFixture.incarnation, of: shard.node)
            let status = NodeStatus(
                name: "a", id: peer, boot: 1, address: "a:1", clientAddress: "a:2", zone: "", state: .serving)
            others.append(.control(.status(token: 1, status)))
            var withUsage: NodeStatus = status
            withUsage.usage = NodeUsage()
            others.append(.control(.status(token: 0, withUsage)))
            others.append(.relayed(RelayedMessage(.subscribeAgain, from: .init(node: peer, boot: 1, link: 1))))
            others.append(.hello(identity.hello(to: shard.node, cluster: control.cluster, position: 6)))
        }
        var seeds = frames.all.map { FrameSequence(moment: $0.choice, [$0.sample.bytes]) }
        for (choice, sample) in frames.all where choice.isMultiple(of: 4) {
            for frame in FuzzFixture.decoded(sample.bytes)?.rareSuccessors ?? [] {
                var seed = FrameSequence(moment: choice, [sample.bytes, FuzzFixture.encoded(frame)])
                seed.steps[0].options = .addressed
                seeds.append(seed)
            }
        }
        seeds += RegionInput.seeds
        return seeds + bundlePageSeeds + others.map { FrameSequence([FuzzFixture.encoded($0)]) } + MediaInput.seeds
    }

    /// The bytes at the start of a frame that identify its kind. Messages about presence have a third one.
    static func kind(ofPeerFrame bytes: [UInt8]) -> [UInt8] {
        Array(bytes.prefix(bytes.starts(with: [4, 40]) ? 3 : 2))
    }

    private static func identityGuard(of node: NodeID, now: Instant) -> IdentityGuard {
        IdentityGuard(node: node, own: incarnation, isLogDamaged: false, memory: KnownIncarnations(), now: now)
    }
}

extension PeerFrame {
    /// Kinds that the simulations rarely send, for the same session, operation or epoch as this frame.
    fileprivate var rareSuccessors: [PeerFrame] {
        switch self {
        case .control(.prepareEpoch(let token, let epoch, let ballot)):
            return [.control(.prepareRescue(token: token, epoch: epoch, ballot: ballot, lost: [ballot.proposer]))]
        case .control(.epochPromised(let token, let ballot, _, _)):
            return [
                .control(.epochConflict(token: token, ballot: ballot, promised: ballot)),
                .control(.askStatus(token: token)),
            ]
        case .message(.request(let request)):
            if case .replicate(let batch) = request.kind, let last = batch.messages.last,
                let gap = Gap(user: batch.recipient, key: batch.key, from: 1, upTo: max(1, last.number.previous))
            {
                return [false, true].map { isFinal in
                    let kind = ReplicaRequest.Kind.closeGap(.init(token: batch.token, gap: gap, isFinal: isFinal))
                    return .message(.request(.init(slot: request.slot, version: request.version, kind: kind)))
                }
            }
            guard case .subscribe(let subscribe) = request.kind else { return [] }
            let restored = RestoredData(page: CopyPage(items: [.lastSeen(subscribe.user, at: 1)], next: nil))
            let kinds: [ReplicaRequest.Kind] = [
                .forget(session: subscribe.session), .confirm(token: subscribe.session),
                .listAccounts(token: subscribe.session, after: nil), .restore(token: subscribe.session, restored),
                .exportAccount(token: subscribe.session, user: subscribe.user, move: 1, after: nil),
            ]
            let news: [IdentityMessage] = [
                .begun(subscribe.user, subscribe.session), .heard(subscribe.session, shard: 0, of: 1),
            ]
            let requests = kinds.map {
                PeerMessage.request(.init(slot: request.slot, version: request.version, kind: $0))
            }
            let pinned: [PeerMessage] = [.request(request.pinned())]
            return (requests + pinned + news.map { PeerMessage.identity($0) }).map { .message($0) }
        case .message(.reply(let reply)):
            let kinds: [GatewayReply.Kind] =
                switch reply.kind {
                case .push(let push):
                    [
                        .deviceRemoved, .accountDisabled, .tokenChanged, .keysChanged(length: 1),
                        .elsewhere(push.sender),
                        .requested(slot: push.slot, by: push.sender, group: nil),
                        .announce(
                            slot: push.slot, key: push.key, sender: push.sender, number: push.number.next, watermark: 0),
                    ]
                case .collected: [.behind, .confirmed]
                case .replicated: [.replicatedNewStream, .accounts(AccountListing(entries: [], isLast: true))]
                default: []
                }
            return kinds.map { .message(.reply(.init(token: reply.token, kind: $0))) }
        default: return []
        }
    }

    fileprivate func addressed(like recorded: PeerFrame, _ ring: RingTable?) -> PeerFrame {
        switch (self, recorded) {
        case (.message(.reply(let reply)), .message(.reply(let expected))):
            return .message(.reply(GatewayReply(token: expected.token, kind: reply.kind)))
        case (.message(.request(var request)), _):
            if let ring, ring.contains(request.slot) { request.version = ring.version(of: request.slot) }
            return .message(.request(request))
        default: return self
        }
    }
}
