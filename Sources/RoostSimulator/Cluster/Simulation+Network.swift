import RoostControl
import RoostCore
import RoostMembership
import RoostNode
import RoostWire

/// One node's link to another, with the behaviour of TCP: ordered while it is open, and all bytes in flight are lost
/// when it breaks.
struct Link: Sendable {
    /// The link number for bytes that had already arrived when the link broke.
    static let arrived = -1
    /// The longest silence before a link is closed.
    static let timeout = TimeSpan.seconds(3)

    /// Distinguishes this connection from earlier ones of the same pair.
    let number: Int
    /// When the last message in flight arrives; the next one arrives later.
    var lastArrival: Instant
    /// Messages that were sent while the network was cut: TCP keeps them until it heals or the link is closed.
    var held: [[UInt8]] = []
    /// The size of these messages.
    var heldBytes = 0
}

extension Simulation {
    func linkIndex(_ from: Int, _ to: Int) -> Int { from * nodes.count + to }

    func isCut(_ from: Int, _ to: Int) -> Bool { cuts[linkIndex(from, to)] != nil }

    /// Whether a link's bytes are blocked: TCP needs both directions.
    func isHeld(_ from: Int, _ to: Int) -> Bool {
        isCut(from, to) || isCut(to, from) || clogs[linkIndex(from, to)] != nil
    }

    mutating func latency() -> TimeSpan {
        TimeSpan(nanoseconds: 20_000 + random.next() % (UInt64(options.latencyMilliseconds) * 1_000_000))
    }

    mutating func percent(_ share: Int) -> Bool { isFaulty && share > 0 && random.below(100) < share }

    // MARK: Datagrams

    mutating func sendDatagram(_ datagram: GossipDatagram, from: Int, to target: GossipTarget) {
        guard let host = SimulatedNode.host(of: target), let to = process(at: host), to != from else { return }
        let bytes = datagram.encode()
        checkDatagramLimit(bytes.count, from: from)
        let sealed = nodes[from].gossipCipher.seal(bytes, with: SimulatedNode.keyring)
        guard !isCut(from, to), !percent(options.datagramLossPercent) else { return }
        let arriving: GossipDatagram
        do {
            arriving = try GossipDatagram(decoding: nodes[to].gossipCipher.open(sealed, with: SimulatedNode.keyring))
        } catch {
            return violate(.wire, "a datagram of n\(from) is not readable: \(error)")
        }
        // Duplicates bypass the replay window: a restart empties it, so the machines must cope with them.
        for _ in 0..<(percent(options.datagramTwicePercent) ? 2 : 1) {
            var delay = latency()
            if isFaulty, options.datagramDelayMilliseconds > 0, random.below(4) == 0 {
                delay = .milliseconds(UInt64(random.below(options.datagramDelayMilliseconds)))
            }
            eventQueue.add(.datagram(from: from, to: to, arriving), at: now + delay)
        }
    }

    mutating func datagramArrived(from: Int, to: Int, _ datagram: GossipDatagram) {
        guard nodes[to].isUp else { return }
        trace.note(
            now, .gossip, UInt64(from), UInt64(to), UInt64(CRC32C.checksum(datagram.encode())),
            saying: "n\(from) → n\(to) gossip")
        let sender = SimulatedNode.endpoint(nodes[from].host)
        observer?(.datagram(nodes[to].control, from: sender, bytes: datagram.encode(), now: clock(to)))
        control(to) { machine, now, actions in
            machine.received(datagram, from: sender, now: now, into: &actions)
        }
    }

    // MARK: Links

    mutating func dial(from: Int, to: Int) {
        guard nodes[from].isUp, !nodes[to].isLost, nodes[from].peers.contains(to), links[linkIndex(from, to)] == nil
        else {
            return
        }
        guard nodes[to].isRunning, !isCut(from, to), !isCut(to, from) else {
            eventQueue.add(.dial(from: from, to: to), at: now + .milliseconds(200 + UInt64(random.below(800))))
            return
        }
        guard let hello = introduce(from, to: to) else {
            eventQueue.add(.dial(from: from, to: to), at: now + .milliseconds(200 + UInt64(random.below(800))))
            return
        }
        nextLink += 1
        links[linkIndex(from, to)] = Link(number: nextLink, lastArrival: now)
        let boot = hello.incarnation.boot
        let peer = hello.node
        let known = nodes[from].boots.updateValue(boot, forKey: peer)
        trace.note(now, .linkUp, UInt64(from), UInt64(to), boot.rawValue, saying: "n\(from) → n\(to) link up")
        shard(from) { machine, now, actions in
            if let known, known < boot { machine.nodeRestarted(peer, now: now, into: &actions) }
            machine.nodeReachable(peer, now: now, into: &actions)
        }
    }

    mutating func breakLink(from: Int, to: Int, after span: TimeSpan = .milliseconds(0), within milliseconds: Int) {
        guard let link = links[linkIndex(from, to)] else { return }
        eventQueue.add(
            .linkLost(from: from, to: to, link: link.number),
            at: now + span + .milliseconds(UInt64(random.below(milliseconds + 1))))
    }

    mutating func linkLost(from: Int, to: Int, link number: Int) {
        guard let link = links[linkIndex(from, to)], link.number == number else { return }
        links[linkIndex(from, to)] = nil
        guard nodes[from].isUp else { return }
        trace.note(now, .linkDown, UInt64(from), UInt64(to), saying: "n\(from) → n\(to) link down")
        let peer = nodes[to].id
        guard mutant != .deadGatewayStays || nodes[to].isUp else { return redial(from: from, to: to) }
        shard(from) { machine, now, actions in machine.nodeUnreachable(peer, now: now, into: &actions) }
        redial(from: from, to: to)
    }

    private mutating func redial(from: Int, to: Int) {
        eventQueue.add(.dial(from: from, to: to), at: now + .milliseconds(50 + UInt64(random.below(500))))
    }

    mutating func send(_ frame: PeerFrame, from: Int, to: Int) {
        let index = linkIndex(from, to)
        guard let link = links[index] else { return }
        checkForeignNode(frame, from: from)
        var writer = ByteWriter()
        PeerFrame.write(frame, to: &writer)
        checkFrameLimit(writer.count, from: from)
        guard !isHeld(from, to), link.held.isEmpty else {
            links[index]?.held.append(writer.bytes)
            links[index]?.heldBytes += writer.count
            checkLinkLimit(link.heldBytes + writer.count, from: from)
            return
        }
        transmit(writer.bytes, from: from, to: to)
    }

    private mutating func transmit(_ bytes: [UInt8], from: Int, to: Int) {
        guard let link = links[linkIndex(from, to)] else { return }
        let arrival = max(now + latency(), link.lastArrival + TimeSpan(nanoseconds: 1))
        links[linkIndex(from, to)]?.lastArrival = arrival
        eventQueue.add(
            .peerBytes(from: from, to: to, link: link.number, incarnation: nodes[to].incarnation, bytes), at: arrival)
    }

    mutating func peerBytes(from: Int, to: Int, link: Int, incarnation: Int, _ bytes: [UInt8]) {
        // Messages in flight are lost when a link breaks, even if the other end is a new incarnation.
        guard nodes[to].isUp, nodes[to].incarnation == incarnation,
            link == Link.arrived || links[linkIndex(from, to)]?.number == link
        else { return }
        let peer = nodes[from].id
        observer?(
            .peerFrame(
                nodes[to].shard, nodes[to].control, from: peer, bytes: Array(bytes[PeerFrame.lengthBytes...]),
                now: clock(to)))
        do throws(ByteReaderError) {
            switch try PeerFrame.read(bytes, in: PeerFrame.lengthBytes..<bytes.count) {
            case .message(let message):
                trace.note(
                    now, .peer, UInt64(from * 16 + to), UInt64(bytes.count), UInt64(CRC32C.checksum(bytes)),
                    saying: "n\(from) → n\(to) \(message)")
                shard(to) { simulation, actions in
                    simulation.hear(message, from: from, on: to, into: &actions)
                }
            case .control(let message):
                trace.note(
                    now, .control, UInt64(from * 16 + to), UInt64(bytes.count), UInt64(CRC32C.checksum(bytes)),
                    saying: "n\(from) → n\(to) control, \(bytes.count) bytes")
                control(to) { machine, now, actions in machine.received(message, from: peer, now: now, into: &actions) }
            case .hello, .ping, .pong:
                violate(.wire, "n\(from) sent a message that only links may send")
            }
        } catch {
            violate(.wire, "a message of n\(from) was not readable: \(error)")
        }
    }

    /// The message after encoding and decoding: every message passes through the wire format.
    mutating func roundTrip(_ message: PeerMessage) -> PeerMessage {
        var writer = ByteWriter()
        PeerMessageCodec.write(message, to: &writer)
        do throws(ByteReaderError) {
            let back = try PeerMessageCodec.read(writer.bytes, in: 0..<writer.count)
            if back != message { violate(.wire, "the wire changed \(message) to \(back)") }
            return back
        } catch {
            violate(.wire, "the wire does not carry \(message): \(error)")
            return message
        }
    }

    // MARK: Partitions

    mutating func cut(from: Int, to: Int, both: Bool) {
        trace.note(now, .cut, UInt64(from), UInt64(to), saying: "n\(from) → n\(to) cut\(both ? " both ways" : "")")
        cuts[linkIndex(from, to), default: 0] += 1
        if both { cuts[linkIndex(to, from), default: 0] += 1 }
        // A link is closed after too long a silence.
        for (one, other) in [(from, to), (to, from)] {
            guard let link = links[linkIndex(one, other)] else { continue }
            eventQueue.add(
                .linkLost(from: one, to: other, link: link.number),
                at: now + Link.timeout + .milliseconds(UInt64(random.below(500))))
        }
    }

    mutating func heal(from: Int, to: Int, both: Bool) {
        trace.note(now, .heal, UInt64(from), UInt64(to), saying: "n\(from) → n\(to) healed")
        Simulation.release(linkIndex(from, to), of: &cuts)
        if both { Simulation.release(linkIndex(to, from), of: &cuts) }
        flow(from: from, to: to)
        flow(from: to, to: from)
    }

    mutating func clog(from: Int, to: Int) {
        trace.note(now, .clog, UInt64(from), UInt64(to), saying: "n\(from) → n\(to) clogged")
        clogs[linkIndex(from, to), default: 0] += 1
        breakLink(from: from, to: to, after: Link.timeout, within: 500)
    }

    mutating func unclog(from: Int, to: Int) {
        trace.note(now, .heal, UInt64(from), UInt64(to), saying: "n\(from) → n\(to) flows")
        Simulation.release(linkIndex(from, to), of: &clogs)
        flow(from: from, to: to)
    }

    private static func release(_ index: Int, of held: inout [Int: Int]) {
        guard let count = held[index] else { return }
        held[index] = count > 1 ? count - 1 : nil
    }

    /// Delivers the blocked messages, if nothing blocks them any more.
    private mutating func flow(from: Int, to: Int) {
        guard let link = links[linkIndex(from, to)], !isHeld(from, to) else { return }
        links[linkIndex(from, to)]?.held = []
        links[linkIndex(from, to)]?.heldBytes = 0
        for bytes in link.held { transmit(bytes, from: from, to: to) }
    }
}
