import NIOCore
import RoostControl
import RoostCore
import RoostNode
import RoostTransport

/// The links that a shard runs for its lane, see `LinkLanes`.
extension ShardShell {
    private var lanes: LinkLanes { LinkLanes(shardCount: siblings.count) }

    /// Runs this loop's share of the links to exactly these nodes.
    func link(to peers: [(node: NodeID, address: String)], delegate: any PeerPortDelegate) {
        loop.assertInEventLoop()
        let addresses = Dictionary(peers.map { ($0.node, $0.address) }) { first, _ in first }
        for (peer, link) in links where addresses[peer] != link.address {
            link.close()
            links.removeValue(forKey: peer)
            shareLink(to: peer)
            tellLane { shell, _, _ in shell.outboxes[peer] = nil }
        }
        let senders = lanes.lane(of: shard).count
        for (peer, address) in peers
        where links[peer] == nil && peer != node && lanes.host(of: shard, to: peer) == shard {
            links[peer] = PeerLink(to: peer, at: address, on: loop, delegate: delegate, senders: senders)
        }
    }

    /// Whether this loop's links also serve the first shard. They carry the messages about the cluster.
    var isInFirstLane: Bool { lanes.lane(of: shard).first == 0 }

    /// Handles a link of this loop that is up.
    func linkUp(_ peer: NodeID, capabilities: [String], isNewIncarnation: Bool) {
        let outbox = links[peer]?.outbox
        shareLink(to: peer)
        tellLane { shell, machine, actions in
            let now = Instant.now
            shell.outboxes[peer] = outbox?.forCurrentLoop()
            machine.nodeOffered(capabilities, by: peer)
            if isNewIncarnation { machine.nodeRestarted(peer, now: now, into: &actions) }
            machine.nodeReachable(peer, now: now, into: &actions)
        }
    }

    /// Handles a link of this loop that is down.
    func linkDown(_ peer: NodeID) {
        shareLink(to: peer)
        tellLane { shell, machine, actions in
            shell.outboxes[peer] = nil
            machine.nodeUnreachable(peer, now: .now, into: &actions)
        }
    }

    /// Passes an event of a link to all shards that use it.
    private func tellLane(_ event: @escaping @Sendable (ShardShell, inout ShardMachine, inout [ShardAction]) -> Void) {
        for index in lanes.lane(of: shard) {
            let shell = siblings[index]
            let tell: @Sendable () -> Void = { shell.stepInTurn { event(shell, &$0, &$1) } }
            if index == shard { tell() } else { shell.loop.execute(tell) }
        }
    }

    /// Closes the links of this loop, which other shards use too.
    func closeLinks() {
        for link in links.values { link.close() }
        links.removeAll()
    }
}
