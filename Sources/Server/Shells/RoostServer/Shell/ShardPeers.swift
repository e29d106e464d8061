import Logging
import NIOCore
import RoostAdmin
import RoostControl
import RoostCore
import RoostMessages
import RoostPeerCodec
import RoostTransport

/// Connects the shards with the peer links of one event loop, outgoing and incoming.
final class ShardPeers: PeerPortDelegate, @unchecked Sendable {
    // `@unchecked`: all members except the constants are only accessed on the shard's loop.

    let tls: PeerTLS?
    private let shard: ShardShell
    private let identityGuard: SharedIdentityGuard
    private let logger: Logger
    private var repeated = RepeatedMessageFilter()
    private var siblings: [ShardShell] = []
    private weak var control: ControlShell?
    private var cluster = ClusterID(high: 0, low: 0)
    private var boots: [NodeID: BootCounter] = [:]
    private var heard: Set<NodeID> = []
    /// Messages of the current read for other shards of this node.
    private var inboxes: [[(peer: NodeID, message: PeerMessage)]] = []
    /// Messages of the current read from other regions.
    private var relayed: [RelayedMessage] = []

    init(shard: ShardShell, identityGuard: SharedIdentityGuard, tls: PeerTLS?, logger: Logger) {
        self.tls = tls
        self.shard = shard
        self.identityGuard = identityGuard
        self.logger = logger
    }

    func join(_ siblings: [ShardShell], control: ControlShell) {
        self.siblings = siblings
        inboxes = Array(repeating: [], count: siblings.count)
        self.control = control
    }

    /// Accepts only links to nodes of this cluster, or of none yet.
    func adopt(_ cluster: ClusterID) {
        self.cluster = cluster
    }

    func hello(to peer: NodeID) -> PeerHello { identityGuard.hello(to: peer, cluster: cluster) }

    func validate(_ hello: PeerHello) -> HelloResult {
        let result = identityGuard.with { $0.validate(hello, cluster: cluster) }
        switch result {
        case .accepted: break
        case .answered(let reason), .refused(let reason): report(reason, of: hello)
        }
        if result == .accepted || result == .answered(.noCommonVersion) {
            control?.peerOffered(hello.offer, from: hello.node)
        }
        return result
    }

    private func report(_ reason: HelloResult.Reason, of hello: PeerHello) {
        if case .ownDirectoryIsOlder(let rollback) = reason {
            control?.rolledBack(rollback, rememberedBy: hello.node)
            return
        }
        if reason == .noCommonVersion { shard.counters.peerVersionRefused() }
        // The kind of the reason only: its details may differ each time.
        let kind = "\(reason)".prefix { $0 != "(" }
        guard repeated.shouldLog("\(hello.node) \(kind)", now: .now) else { return }
        switch reason {
        case .isSelf, .over, .ownDirectoryIsOlder:
            break
        case .sameIdentity:
            logger.error(
                "a peer uses this node's identity: check whether one data directory is a copy of the other",
                metadata: ["node": "\(hello.node)"])
        case .otherCluster(let cluster):
            logger.warning(
                "a peer belongs to another cluster", metadata: ["node": "\(hello.node)", "cluster": "\(cluster)"])
        case .noCommonVersion:
            logger.error(
                "refused a peer without a common version: run releases that are at most one version apart",
                metadata: [
                    "node": "\(hello.node)", "peer versions": "\(hello.offer.versionsText)",
                    "own versions": "\(identityGuard.with { $0.offer.versionsText })",
                ])
        case .peerIsOlder:
            logger.error(
                "a peer runs on an older copy of its data directory", metadata: ["node": "\(hello.node)"])
        }
    }

    var durablePosition: UInt64 { identityGuard.durablePosition }

    /// The nodes whose heartbeats have arrived since the last call.
    func takeHeard() -> Set<NodeID> { exchange(&heard, with: []) }

    func received(position: UInt64, of peer: PeerHello) {
        heard.insert(peer.node)
        let incarnation = NodeIncarnation(
            boot: peer.incarnation.boot, process: peer.incarnation.process, position: position)
        identityGuard.with { $0.record(incarnation, of: peer.node) }
    }

    func received(_ message: PeerMessage, from peer: NodeID) {
        message.route(among: siblings.count) { target, part in
            if target == shard.shard { shard.receive(part, from: peer) } else { inboxes[target].append((peer, part)) }
        }
    }

    var regions: (any RegionPortDelegate)? { shard.regions?.shell }

    func received(_ message: RelayedMessage) {
        // The door may have the first ring with regions before this node.
        if shard.regions == nil {
            received(message.message, from: message.origin.node)
        } else {
            relayed.append(message)
        }
    }

    func received(_ message: ControlMessage, from peer: NodeID) {
        control?.peerSent(message, from: peer)
    }

    func received(_ question: QuestionFrame, from peer: NodeID) {
        control?.questions.received(question, from: peer)
    }

    func peerReadCycleEnded() {
        if !relayed.isEmpty { shard.regions?.shell.relayed(exchange(&relayed, with: [])) }
        for index in inboxes.indices where !inboxes[index].isEmpty {
            let messages = inboxes[index]
            inboxes[index].removeAll(keepingCapacity: true)
            let sibling = siblings[index]
            sibling.loop.execute {
                for (peer, message) in messages { sibling.receive(message, from: peer) }
            }
        }
    }

    func messagesHandled() -> EventLoopFuture<Void>? {
        regions?.messagesHandled().hop(to: shard.loop)
            ?? EventLoopFuture.andAllSucceed(siblings.map { $0.caughtUp() }, on: shard.loop)
    }

    func linkUp(to peer: PeerHello) {
        identityGuard.with { $0.record(peer.incarnation, of: peer.node) }
        if shard.isInFirstLane { control?.linkChanged(to: peer.node, failure: nil) }
        let known = boots.updateValue(peer.incarnation.boot, forKey: peer.node)
        shard.linkUp(
            peer.node, capabilities: peer.offer.capabilities,
            isNewIncarnation: known.map { $0 < peer.incarnation.boot } ?? false)
        if shard.isInFirstLane, let agreed = identityGuard.with({ $0.offer.agreement(with: peer.offer) }) {
            logger.info(
                "link up",
                metadata: ["node": "\(peer.node)", "boot": "\(peer.incarnation.boot)", "version": "\(agreed.version)"])
        }
    }

    func linkDown(to peer: NodeID) {
        shard.linkDown(peer)
        // Nodes that start together do not reach each other at once, so the first failures are normal.
        if shard.isInFirstLane, boots[peer] != nil { logger.warning("link down", metadata: ["node": "\(peer)"]) }
    }

    func linkFailed(to peer: NodeID, _ failure: LinkFailure) {
        if shard.isInFirstLane { control?.linkChanged(to: peer, failure: failure) }
    }

    func peerMisbehaved(_ address: String, _ text: String) {
        shard.counters.peerRefused()
        guard let text = repeated.complaint(text, about: address, now: .now) else { return }
        logger.warning("peer \(text)", metadata: ["address": "\(address)"])
    }
}
