import RoostControl
import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRing

/// Passes the requests of workloads to the nodes.
extension Simulation {
    mutating func submit(_ errand: Errand?) {
        guard let errand else { return }
        shard(errand.node) { machine, now, actions in
            switch errand.request {
            case .register(let request):
                machine.registerRequested(request, token: errand.token, now: now, into: &actions)
            case .mailbox(let request): machine.mailboxRequested(request, token: errand.token, now: now, into: &actions)
            }
        }
    }

    mutating func ask(_ change: RingChange, at index: Int) {
        let token: UInt64 = operators.token(for: change, at: index)
        control(index) { machine, now, actions in
            machine.changeRequested(token: token, change, now: now, into: &actions)
        }
    }

    /// Opens a session at a node.
    mutating func open(at node: Int, bearerToken: String? = nil) -> HostileClient.Link {
        var token: GatewayToken = 0
        shard(node) { machine, now, _ in token = machine.clientOpened(bearerToken: bearerToken, now: now) }
        return nodes.link(to: node, token)
    }

    mutating func say(_ frames: [ClientFrame], on link: HostileClient.Link) {
        let wall: WallTime = wallClock(link.node)
        shard(link.node) { $0.clientSent(frames, session: link.token, now: $1, wallTime: wall, into: &$2) }
    }

    /// A hostile client sends some frames.
    mutating func misbehave(_ index: Int) {
        guard hostile.beginTurn(of: index) else { return }
        var session: HostileClient.Link? = hostile.session(of: index)
        if session == nil, let node = hostile.chooseNode() {
            let link: HostileClient.Link = open(at: node)
            say([hostile.opened(link, by: index)], on: link)
            session = link
        }
        guard let session, nodes[session.node].incarnation == session.incarnation else {
            return hostile.forgetSession(of: index)
        }
        guard nodes[session.node].isRunning else { return }
        if let batch = hostile.gap(by: index) {
            for node in nodes {
                guard let ring = node.table, case let slot = ring.slot(of: batch.recipient) else { continue }
                let request = ReplicaRequest(slot: slot, version: ring.version(of: slot), kind: .replicate(batch))
                shard(node.index) { [id = node.id] in $0.peerSent(.request(request), from: id, now: $1, into: &$2) }
            }
        }
        say(hostile.frames(by: index, on: session), on: session)
    }

    mutating func setAway(_ person: Int, _ isAway: Bool) {
        for device in people.devices(of: person) {
            people[device].isResting = isAway
            if isAway { breakConnection(device) } else { connect(device) }
        }
    }
}
