import RoostControl
import RoostCore
import RoostMessages
import RoostNode
import RoostPeerCodec
import RoostRegionLinks
import RoostRing

/// The shell of production's ``RegionLinkMachine``, on the far network.
extension Simulation {
    static let capabilities: [String] = PeerCapability.allCases.map(\.rawValue)

    mutating func startRegionLinks(on index: Int) {
        let node: SimulatedNode = nodes[index]
        node.outbox = RegionOutbox()
        node.regionLinks = RegionLinkMachine(
            node: node.id, boot: node.disk.boot, address: SimulatedNode.address(node.host),
            offer: VersionOffer(capabilities: Simulation.capabilities))
    }

    /// Passes an event to a node's links. It does nothing in a single cluster.
    mutating func regionLinks(_ index: Int, _ event: (inout RegionLinkMachine, Instant, inout [RegionAction]) -> Void) {
        guard options.hasRegions, nodes[index].isRunning else { return }
        var actions: [RegionAction] = []
        let (node, time): (SimulatedNode, Instant) = (nodes[index], clock(index))
        event(&node.regionLinks, time, &actions)
        for action in actions { carryOut(action, on: index) }
        if node.regionLinks.nextDeadline < node.timerAt { schedule(index) }
    }

    /// Sends what a step of the shard has left for other regions.
    mutating func flushOutbox(of index: Int) {
        for batch in nodes[index].outbox.take() { regionLinks(index) { $0.send(batch, into: &$2) } }
    }

    private mutating func carryOut(_ action: RegionAction, on index: Int) {
        switch action {
        case .dial(let id, let address):
            guard let to = SimulatedNode.host(of: address).flatMap({ nodes.process(at: $0) }) else { return }
            agenda.add(.knock(end(id, on: index), at: to), at: now + farLatency())
        case .write(let id, let frame):
            var writer = ByteWriter()
            frame.write(to: &writer)
            wire.checkFrameLimit(writer.count, from: index)
            signal(.frame(writer.bytes), from: end(id, on: index))
        case .close(let id):
            signal(.closed, from: end(id, on: index))
            if let place = far.place(of: end(id, on: index)) { far.pipes[index]?.remove(at: place) }
        case .relay(let peer, let message):
            if let to = nodes.places[peer] { send(.relayed(message), from: index, to: to) }
        case .deliver(let message, let origin):
            guard let from = nodes.places[origin] else { return violate(.wire, "n\(index) hears of an unknown node") }
            journal.note(.abroad, UInt64(from), UInt64(index), saying: "n\(from) ⇒ n\(index) \(message)")
            shard(index) { simulation, actions in simulation.hear(message, from: from, on: index, into: &actions) }
        case .tell(let event):
            let news: String = journal.isPrinting ? text(of: event) : ""
            journal.note(.regionNews, UInt64(index), saying: "n\(index) learns that \(news)")
            nodes[index].outbox.note(event)
            guard !saboteur.isWithheld(event) else { return }
            shard(index) { machine, now, actions in event.apply(to: &machine, now: now, into: &actions) }
        }
    }

    private func text(of event: RegionEvent) -> String {
        switch event {
        case .ring(let ring): "region \(nodes.region(ring.clusterID) ?? -1) has epoch \(ring.epoch)"
        case .reachable(let node, _, _): "n\(nodes.places[node] ?? -1) is reachable"
        case .unreachable(let node): "n\(nodes.places[node] ?? -1) is unreachable"
        case .restarted(let node): "n\(nodes.places[node] ?? -1) has restarted"
        }
    }

    // MARK: Connections

    private func end(_ id: RegionConnectionID, on index: Int) -> FarNetwork.End {
        FarNetwork.End(node: index, incarnation: nodes[index].incarnation, id: id)
    }

    private mutating func farLatency() -> TimeSpan {
        TimeSpan(nanoseconds: agenda.latency().nanoseconds + UInt64(options.regionDelayMilliseconds) * 1_000_000)
    }

    private func isBlocked(from: Int, to: Int) -> Bool {
        far.isCut(Route(nodes.region(of: from), nodes.region(of: to))) || network.isBlocked(Route(from, to))
    }

    /// The first packet of a connection arrives.
    mutating func knock(_ caller: FarNetwork.End, at index: Int) {
        guard !isBlocked(from: caller.node, to: index) else { return }
        guard nodes[index].isUp else { return agenda.add(.signal(caller, .closed), at: now + farLatency()) }
        let door: FarNetwork.End = end(nodes[index].regionLinks.accepted(), on: index)
        far.pipes[caller.node, default: []].append(FarNetwork.Pipe(from: caller, to: door))
        far.pipes[index, default: []].append(FarNetwork.Pipe(from: door, to: caller))
        signal(.connected, from: door)
    }

    private mutating func signal(_ signal: FarNetwork.Signal, from end: FarNetwork.End) {
        guard let place = far.place(of: end), let to = far.pipes[end.node]?[place].to else { return }
        guard !isBlocked(from: end.node, to: to.node) else {
            far.pipes[end.node]?[place].held.append(signal)
            return
        }
        let arrival: Instant = max(now + farLatency(), far.pipes[end.node]?[place].lastArrival ?? .zero)
        far.pipes[end.node]?[place].lastArrival = arrival
        agenda.add(.signal(to, signal), at: arrival)
    }

    mutating func signalArrived(_ signal: FarNetwork.Signal, at end: FarNetwork.End) {
        guard nodes[end.node].incarnation == end.incarnation else { return }
        switch signal {
        case .connected: regionLinks(end.node) { $0.connected(end.id, into: &$2) }
        case .closed: regionLinks(end.node) { $0.closed(end.id, .closed, into: &$2) }
        case .frame(let bytes):
            do throws(ByteReaderError) {
                let frame: RegionFrame = try RegionFrame.read(bytes, in: bytes.indices)
                regionLinks(end.node) { $0.received(frame, on: end.id, now: $1, into: &$2) }
            } catch {
                violate(.wire, "n\(end.node) cannot read a frame from another region: \(error)")
            }
        }
    }

    /// A process has died. Its machine resets some of its connections, and the others fall silent.
    mutating func endFarConnections(of index: Int) {
        for pipe in far.pipes[index] ?? [] where random.below(4) > 0 { signal(.closed, from: pipe.from) }
        far.pipes[index] = nil
    }

    /// Sends what has waited for the end of a cut.
    mutating func flowFar() {
        for (index, pipes) in far.pipes.sorted(by: { $0.key < $1.key }) {
            for (place, pipe) in pipes.enumerated() where !pipe.held.isEmpty {
                far.pipes[index]?[place].held = []
                for held in pipe.held { signal(held, from: pipe.from) }
            }
        }
    }
}
