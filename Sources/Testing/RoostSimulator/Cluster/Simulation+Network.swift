import RoostControl
import RoostCore
import RoostMembership
import RoostMessages
import RoostNode
import RoostPeerCodec
import RoostRegionLinks

extension Simulation {
    // MARK: Datagrams

    mutating func sendDatagram(_ datagram: GossipDatagram, from: Int, to target: GossipTarget) {
        guard let host = SimulatedNode.host(of: target), let to = nodes.process(at: host), to != from else { return }
        let arriving = options.plainGossip > 0 ? datagram : wire.roundTrip(datagram, from: nodes[from], to: nodes[to])
        guard let arriving, !network.isCut(Route(from, to)), !agenda.percent(options.datagramLossPercent)
        else { return }
        // Duplicates bypass the replay window: a restart empties it, so the machines must cope with them.
        for _ in 0..<(agenda.percent(options.datagramTwicePercent) ? 2 : 1) {
            var delay = agenda.latency()
            if isFaulty, options.datagramDelayMilliseconds > 0, random.below(4) == 0 {
                delay = .milliseconds(UInt64(random.below(options.datagramDelayMilliseconds)))
            }
            agenda.add(.datagram(from: from, to: to, arriving), at: now + delay)
        }
    }

    mutating func datagramArrived(from: Int, to: Int, _ datagram: GossipDatagram) {
        guard nodes[to].isUp else { return }
        let checksum: UInt64 = options.plainGossip > 0 ? 0 : UInt64(CRC32C.checksum(datagram.encode()))
        journal.note(.gossip, UInt64(from), UInt64(to), checksum, saying: "n\(from) → n\(to) gossip")
        let sender = SimulatedNode.endpoint(nodes[from].host)
        observer?(.datagram(nodes[to].control, from: sender, bytes: datagram.encode(), now: clock(to)))
        control(to) { machine, now, actions in machine.received(datagram, from: sender, now: now, into: &actions) }
    }

    // MARK: Links

    mutating func dial(from: Int, to: Int) {
        guard nodes[from].isUp, !nodes[to].isLost, nodes[from].peers.contains(to), network.link(Route(from, to)) == nil
        else { return }
        guard nodes[to].isRunning, !network.isCutEitherWay(Route(from, to)), let hello = introduce(from, to: to) else {
            return agenda.add(.dial(from: from, to: to), inMilliseconds: 200 + random.below(800))
        }
        network.open(Route(from, to), now: now)
        let boot = hello.incarnation.boot
        let peer = hello.node
        let known = nodes[from].boots.updateValue(boot, forKey: peer)
        journal.note(.linkUp, UInt64(from), UInt64(to), boot.rawValue, saying: "n\(from) → n\(to) link up")
        shard(from) { machine, now, actions in
            if let known, known < boot { machine.nodeRestarted(peer, now: now, into: &actions) }
            machine.nodeReachable(peer, now: now, into: &actions)
        }
        regionLinks(from) { $0.localLinkUp(to: peer, boot: boot, capabilities: Simulation.capabilities, into: &$2) }
    }

    mutating func breakLink(from: Int, to: Int, after span: TimeSpan = .milliseconds(0), within milliseconds: Int) {
        guard let link = network.link(Route(from, to)) else { return }
        agenda.add(
            .linkLost(from: from, to: to, link: link),
            at: now + span + .milliseconds(UInt64(random.below(milliseconds + 1))))
    }

    mutating func linkLost(from: Int, to: Int, link number: Int) {
        guard network.link(Route(from, to)) == number else { return }
        network.close(Route(from, to))
        guard nodes[from].isUp else { return }
        journal.note(.linkDown, UInt64(from), UInt64(to), saying: "n\(from) → n\(to) link down")
        let peer = nodes[to].id
        if mutant != .deadGatewayStays || nodes[to].isUp {
            shard(from) { machine, now, actions in machine.nodeUnreachable(peer, now: now, into: &actions) }
            regionLinks(from) { $0.localLinkDown(to: peer, into: &$2) }
        }
        agenda.add(.dial(from: from, to: to), inMilliseconds: 50 + random.below(500))
    }

    mutating func send(_ frame: PeerFrame, from: Int, to: Int) {
        guard network.link(Route(from, to)) != nil else { return }
        wire.checkForeignNode(frame, from: nodes[from])
        var writer = ByteWriter()
        PeerFrame.write(frame, to: &writer)
        wire.checkFrameLimit(writer.count, from: from)
        if let waiting = network.hold(writer.bytes, on: Route(from, to)) {
            return wire.checkLinkLimit(waiting, from: from)
        }
        transmit(writer.bytes, from: from, to: to)
    }

    private mutating func transmit(_ bytes: [UInt8], from: Int, to: Int) {
        guard let link = network.link(Route(from, to)) else { return }
        let arrival = network.arrival(on: Route(from, to), earliest: now + agenda.latency())
        agenda.add(.peerBytes(from: from, link: link, bytes), on: nodes[to], at: arrival)
    }

    mutating func peerBytes(from: Int, to: Int, link: Int, _ bytes: [UInt8]) {
        // Messages in flight are lost when a link breaks, even if the other end is a new incarnation.
        guard link == VirtualNetwork.arrived || network.link(Route(from, to)) == link else { return }
        let peer = nodes[from].id
        observer?(
            .peerFrame(
                nodes[to].shard, nodes[to].control, from: peer, bytes: Array(bytes[PeerFrame.lengthBytes...]),
                now: clock(to)))
        do throws(ByteReaderError) {
            switch try PeerFrame.read(bytes, in: PeerFrame.lengthBytes..<bytes.count) {
            case .message(let message):
                journal.note(
                    .peer, UInt64(from * 16 + to), UInt64(bytes.count), UInt64(CRC32C.checksum(bytes)),
                    saying: "n\(from) → n\(to) \(message)")
                shard(to) { simulation, actions in simulation.hear(message, from: from, on: to, into: &actions) }
            case .control(let message):
                journal.note(
                    .control, UInt64(from * 16 + to), UInt64(bytes.count), UInt64(CRC32C.checksum(bytes)),
                    saying: "n\(from) → n\(to) control, \(bytes.count) bytes")
                control(to) { machine, now, actions in machine.received(message, from: peer, now: now, into: &actions) }
            case .relayed(let message):
                regionLinks(to) { $0.relayed(message, into: &$2) }
            case .hello, .ping, .pong, .question:
                violate(.wire, "n\(from) sent a message that only links may send")
            }
        } catch {
            violate(.wire, "a message of n\(from) was not readable: \(error)")
        }
    }

    // MARK: Partitions

    mutating func cut(from: Int, to: Int, both: Bool) {
        journal.note(.cut, UInt64(from), UInt64(to), saying: "n\(from) → n\(to) cut\(both ? " both ways" : "")")
        network.cut(Route(from, to))
        if both { network.cut(Route(to, from)) }
        // A link is closed after too long a silence.
        breakLink(from: from, to: to, after: VirtualNetwork.timeout, within: 499)
        breakLink(from: to, to: from, after: VirtualNetwork.timeout, within: 499)
    }

    mutating func heal(from: Int, to: Int, both: Bool) {
        journal.note(.heal, UInt64(from), UInt64(to), saying: "n\(from) → n\(to) healed")
        network.heal(Route(from, to))
        if both { network.heal(Route(to, from)) }
        flow(from: from, to: to)
        flow(from: to, to: from)
    }

    mutating func clog(from: Int, to: Int) {
        journal.note(.clog, UInt64(from), UInt64(to), saying: "n\(from) → n\(to) clogged")
        network.clog(Route(from, to))
        breakLink(from: from, to: to, after: VirtualNetwork.timeout, within: 500)
    }

    mutating func unclog(from: Int, to: Int) {
        journal.note(.heal, UInt64(from), UInt64(to), saying: "n\(from) → n\(to) flows")
        network.unclog(Route(from, to))
        flow(from: from, to: to)
    }

    /// Delivers the blocked messages, if nothing blocks them any more.
    private mutating func flow(from: Int, to: Int) {
        for bytes in network.takeUnblocked(on: Route(from, to)) { transmit(bytes, from: from, to: to) }
        flowFar()
    }
}
