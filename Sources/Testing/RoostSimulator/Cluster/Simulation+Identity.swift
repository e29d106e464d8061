import RoostControl
import RoostCore
import RoostPeerCodec
import RoostRing

/// The identity checks of nodes. Each link begins with a hello each way, checked by production's ``IdentityGuard``.
extension Simulation {
    static let heartbeat = TimeSpan.milliseconds(500)
    static let keepInterval = TimeSpan.seconds(1)

    // MARK: Hello

    /// Two nodes exchange hellos on a link from the first to the second. Returns the second one's hello; `nil` if the
    /// link is refused.
    mutating func introduce(_ from: Int, to other: Int) -> PeerHello? {
        let asked = hello(of: from, to: nodes[other].id)
        let result = validate(asked, at: other)
        if case .refused = result { return nil }
        let answer = hello(of: other, to: nodes[from].id)
        guard validate(answer, at: from) == .accepted, result == .accepted else { return nil }
        nodes[from].identityGuard.record(answer.incarnation, of: answer.node)
        // The first heartbeat follows at once.
        sendPosition(of: from, to: other)
        return answer
    }

    /// The hello of a node, after encoding and decoding.
    private mutating func hello(of index: Int, to peer: NodeID) -> PeerHello {
        let node = nodes[index]
        let hello = node.identityGuard.hello(
            to: peer, cluster: node.control.cluster, position: node.disk.log.durablePosition)
        wire.checkHello(hello)
        return hello
    }

    private mutating func validate(_ hello: PeerHello, at index: Int) -> HelloResult {
        let result = saboteur.tamper(
            with: nodes[index].identityGuard.validate(hello, cluster: nodes[index].control.cluster))
        if case .refused(.ownDirectoryIsOlder(let rollback)) = result {
            refuse(index, isForGood: true, "\(hello.node) remembers more of it: \(rollback)")
        }
        return result
    }

    // MARK: Heartbeats and memory

    /// Sends a heartbeat on every link.
    mutating func sendPositions() {
        agenda.add(.heartbeat, at: now + Simulation.heartbeat)
        for from in nodes.indices where nodes[from].isRunning {
            for to in nodes.indices where nodes[to].isRunning {
                guard network.link(Route(from, to)) != nil, !network.isBlocked(Route(from, to)) else { continue }
                sendPosition(of: from, to: to)
            }
        }
    }

    private func sendPosition(of from: Int, to other: Int) {
        let node = nodes[from]
        let incarnation = NodeIncarnation(
            boot: node.identityGuard.own.boot, process: node.identityGuard.own.process,
            position: node.disk.log.durablePosition)
        nodes[other].identityGuard.record(incarnation, of: node.id)
    }

    /// Writes what nodes remember of the others to disk, when it is due.
    mutating func saveIncarnations() {
        agenda.add(.saveIncarnations, at: now + Simulation.keepInterval)
        for index in nodes.indices where nodes[index].isRunning {
            guard let bytes = nodes[index].identityGuard.bytesToKeep(now: clock(index)) else { continue }
            nodes[index].disk.knownIncarnations = bytes
        }
    }

    /// What a disk remembers of the other nodes.
    mutating func memory(on index: Int) -> KnownIncarnations {
        guard let bytes = nodes[index].disk.knownIncarnations, mutant != .incarnationsForgotten
        else { return KnownIncarnations() }
        let text: String = "n\(index) cannot read its memory of the others"
        return journal.require(try KnownIncarnations(decoding: bytes), .log, text) ?? KnownIncarnations()
    }

    // MARK: Refusing

    /// Whether a start must be aborted because another process with this identity answers.
    mutating func isTaken(_ check: IdentityCheck, startOf index: Int) -> Bool {
        guard mutant != .cloneServes else { return false }
        return check.suspects(and: nodes[index].disk.address).contains { suspect in
            check.isTaken(answer(at: suspect, to: index))
        }
    }

    /// Gossip reports that another process uses a node's identity: asks the process at that address.
    mutating func verifyIdentity(of index: Int, claimedAt address: String) {
        let node = nodes[index]
        guard mutant != .cloneServes else { return }
        let check = IdentityCheck(
            node: node.id,
            own: IdentityClaim(
                address: SimulatedNode.address(node.host), boot: node.disk.boot, process: node.identityGuard.own.process
            ),
            ringAddress: node.control.record?.members.first { $0.id == node.id }?.address)
        for suspect in check.suspects(and: address)
        where check.mustStop(because: answer(at: suspect, to: index), at: suspect) {
            return refuse(index, isForGood: false, "another process answers at \(suspect)")
        }
        control(index) { machine, now, actions in machine.identityUpheld(now: now, into: &actions) }
    }

    /// The hello of the process at an address, if one answers.
    private mutating func answer(at address: String, to index: Int) -> PeerHello? {
        guard let host = SimulatedNode.host(of: address), let other = nodes.process(at: host), other != index,
            nodes[other].isRunning, !network.isCutEitherWay(Route(index, other))
        else { return nil }
        if case .refused = nodes[other].identityGuard.validate(
            hello(of: index, to: nodes[other].id), cluster: nodes[other].control.cluster)
        {
            return nil
        }
        return hello(of: other, to: nodes[index].id)
    }

    /// A node must not serve, and stops.
    private mutating func refuse(_ index: Int, isForGood: Bool, _ reason: String) {
        let node = nodes[index]
        guard node.isUp else { return }
        journal.note(.directoryRefused, UInt64(index), isForGood ? 1 : 0, saying: "n\(index) must not serve: \(reason)")
        guard node.foreignDirectory != nil else {
            return violate(.directories, "n\(index) refuses its own directory: \(reason)")
        }
        record.refused += 1
        node.identityGuard.end()
        node.disk.isRefused = isForGood
        crash(index)
    }
}
