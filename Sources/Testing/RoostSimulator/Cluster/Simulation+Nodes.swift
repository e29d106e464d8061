import RoostControl
import RoostCore
import RoostFrameCodec
import RoostFrames
import RoostLog
import RoostMembership
import RoostMessages
import RoostNode
import RoostPeerCodec
import RoostRegionLinks
import RoostRing

extension Simulation {
    /// The node's own monotonic clock.
    func clock(_ node: Int) -> Instant { now + nodes[node].skew }

    /// The node's wall clock, in milliseconds.
    func wallClock(_ node: Int) -> WallTime { nodes[node].wallTime + now.since(.zero) }

    // MARK: Starts and crashes

    /// Starts a node from what its disk holds.
    mutating func start(_ index: Int) {
        let node = nodes[index]
        guard !node.isUp, !node.isRemoved, !node.isLost, isStartable(index) else { return }
        node.incarnation += 1
        node.disk.boot = node.disk.boot.next
        let ring = ring(on: index)
        let address = SimulatedNode.address(node.host)
        var process = SeededRandom(seed: node.id.low ^ UInt64(index) << 32 ^ UInt64(node.incarnation))
        let check = IdentityCheck(
            node: node.id, own: IdentityClaim(address: address, boot: node.disk.boot, process: process.next()),
            ringAddress: ring?.members.first { $0.id == node.id }?.address)
        guard !isTaken(check, startOf: index) else {
            journal.note(.directoryRefused, UInt64(index), saying: "n\(index) finds its original and does not start")
            record.refused += 1
            return
        }
        node.disk.address = address
        node.isUp = true
        var random = SeededRandom(seed: self.random.next())
        record.loads += node.shard.counts.loads
        record.evictions += node.shard.counts.evictions
        homeCheck.restarted(index)
        node.shard = ShardMachine(
            node: node.id, nodeName: "n\(index)", shard: 0, random: SeededRandom(seed: random.next()))
        node.shard.setMailboxLimits(saboteur.tamper(with: options.mailboxLimits))
        node.shard.setCache(options.cachePolicy)
        // A simulated loop has no load, so each start draws its state. The copy leaves later draws as they are.
        var load = random
        node.shard.setLoopIdle(load.below(4) == 0)
        let corruptions = replay(on: index)
        node.identityGuard = IdentityGuard(
            node: node.id,
            own: NodeIncarnation(
                boot: node.disk.boot, process: check.own.process, position: node.disk.log.durablePosition),
            isLogDamaged: !corruptions.isEmpty, memory: memory(on: index), now: clock(index))
        node.control = SimulatedNode.control(
            index: index, host: node.host, id: node.id, boot: node.disk.boot, record: ring, vote: vote(on: index),
            options: options, random: random)
        startRegionLinks(on: index)
        node.forgetProcess(now: now)
        liar.restarted(index)
        journal.note(
            .start, UInt64(index), node.disk.boot.rawValue, UInt64(node.disk.log.recordCount),
            saying: "n\(index) starts, incarnation \(node.disk.boot), \(node.disk.log.recordCount) records")
        shard(index) { machine, now, actions in machine.replayed(readBundle: node.disk.log.body, into: &actions) }
        reportDamage(atStart: corruptions, on: index)
        control(index) { machine, now, actions in machine.start(now: now, into: &actions) }
    }

    /// The ring with which a node starts.
    mutating func ring(on index: Int) -> EpochRecord? {
        guard let bytes = nodes[index].disk.ring else { return nil }
        return journal.require(try EpochRecord(decoding: bytes), .log, "n\(index) cannot read its own ring")
    }

    /// `kill -9`: one node, or all.
    mutating func crash(_ which: Int?, millisecondsDown: Int? = nil) {
        for index in which.map({ $0...$0 }) ?? 0...(nodes.count - 1) where nodes[index].isUp {
            let node = nodes[index]
            node.isUp = false
            node.isPaused = false
            node.stalled = []
            node.disk.cleaning = nil
            node.disk.log.crash(random: &random)
            losses.interrupted()
            journal.note(.crash, UInt64(index), UInt64(node.disk.log.end.bytes), saying: "n\(index) is killed")
            for session in node.sessions.values.sorted(by: { $0.connection < $1.connection }) {
                agenda.add(
                    .serverClosed(person: session.person, connection: session.connection, .internalError),
                    inMilliseconds: random.below(50))
            }
            for other in nodes.indices where other != index { breakLink(from: other, to: index, within: 50) }
            for other in nodes.indices { network.close(Route(index, other)) }
            endFarConnections(of: index)
            accounts.nodeDied(index)
            groupLoad.nodeDied(index)
            handleLoad.nodeDied(index)
            chainLoad.nodeDied(index)
            relations.nodeDied(index)
            guard node.foreignDirectory == nil else {
                foreignNodeEnded(index)
                continue
            }
            let down = millisecondsDown ?? 200 + random.below(options.downMilliseconds)
            agenda.add(.restart(node: index), inMilliseconds: down)
        }
    }

    // MARK: Steps

    /// Passes an event to a node's control machine.
    mutating func control(_ index: Int, _ event: (inout ControlMachine, Instant, inout [ControlAction]) -> Void) {
        guard nodes[index].isRunning else { return }
        var actions: [ControlAction] = []
        event(&nodes[index].control, clock(index), &actions)
        for action in actions { carryOut(action, on: index) }
        schedule(index)
    }

    /// Passes an event to a node's shard.
    mutating func shard(_ index: Int, _ event: (inout ShardMachine, Instant, inout [ShardAction]) -> Void) {
        shard(index) { simulation, actions in event(&simulation.nodes[index].shard, simulation.clock(index), &actions) }
    }

    /// Runs a function with a node's shard.
    mutating func shard(_ index: Int, _ event: (inout Simulation, inout [ShardAction]) -> Void) {
        guard nodes[index].isRunning else { return }
        var actions: [ShardAction] = exchange(&shardActions, with: [])
        let work: Int? = stepCost == nil ? nil : nodes[index].shard.work
        event(&self, &actions)
        // As in production, a message to the node itself waits for the actions so far: the log may refuse one.
        var (place, own): (Int, ArraySlice<PeerMessage>) = (0, [])
        while place < actions.count || !own.isEmpty {
            guard place < actions.count else {
                hear(own.removeFirst(), from: index, on: index, into: &actions)
                continue
            }
            let action = actions[place]
            place += 1
            if mutant != nil { liar.tamper(action, on: index, now: clock(index), into: &actions) }
            if case .send(let peer, let message) = action {
                if options.hasRegions, let (region, exported) = nodes[index].shard.export(message, to: peer) {
                    noteSent(exported, from: index, to: peer)
                    nodes[index].outbox.send(exported, to: peer, in: region)
                    continue
                }
                for part in message.unpacked { noteSent(part, from: index, to: peer) }
                guard peer == nodes[index].id else {
                    if let to = nodes.route(from: index, to: peer) { send(.message(message), from: index, to: to) }
                    continue
                }
                show(message, sentBy: index)
                own.append(wire.roundTrip(message))
            } else {
                carryOut(action, on: index)
            }
        }
        if let work, case let node = nodes[index] { stepCost?.add(actions, work: node.shard.work - work) }
        actions.removeAll(keepingCapacity: true)
        shardActions = actions
        if !nodes[index].outbox.isEmpty { flushOutbox(of: index) }
        schedule(index)
    }

    /// A node's shard gets a message, or what a mutant makes of it.
    mutating func hear(_ message: PeerMessage, from: Int, on index: Int, into actions: inout [ShardAction]) {
        for part in FenceCheck.parts(of: message, ring: nodes[index].table) {
            for (sender, altered) in liar.tampered(part, from: from, to: index) {
                let (before, ring) = (actions.count, nodes[index].table)
                nodes[index].shard.peerSent(altered, from: nodes[sender].id, now: clock(index), into: &actions)
                guard case .request(let request) = part else { continue }
                violate(.fence, ifAny: FenceCheck.served(request, by: index, ring: ring, actions[before...]))
            }
        }
    }

    /// A node sends a message: requests are remembered and answers are checked.
    private mutating func noteSent(_ message: PeerMessage, from index: Int, to peer: NodeID) {
        switch message {
        case .request(let request):
            liar.sent(request)
            violate(.fence, ifAny: fence.sent(request, by: index, to: peer))
            syncCheck.sent(request)
        case .reply(let reply):
            syncCheck.checkSynced(reply, to: fence.request(reply.token), by: index)
            violate(.fence, ifAny: fence.confirmed(reply, by: nodes[index]))
        case .presence:
            if peer != nodes[index].id { record.presenceMessages += 1 }
        case .fanOut(let fanOut):
            if let to = nodes.places[peer] { syncCheck.noteFanOut(fanOut, in: nodes.region(of: to)) }
        case .subscribeAgain, .identity, .list:
            break
        }
    }

    mutating func schedule(_ index: Int) {
        let node = nodes[index]
        let deadline = min(node.shardDeadline, node.controlDeadline, node.regionLinks.nextDeadline)
        guard deadline < node.timerAt else { return }
        node.timerAt = deadline
        // Never at the same time again: a deadline in the past costs a microsecond, so that time advances.
        let pause = max(deadline.since(clock(index)), TimeSpan(nanoseconds: 1000))
        agenda.add(.timer(deadline: deadline), on: node, at: now + pause)
    }

    mutating func nodeTimer(_ index: Int, deadline: Instant) {
        let node = nodes[index]
        // Only the latest timer counts: earlier ones were replaced when something was due sooner.
        guard node.timerAt == deadline else { return }
        node.timerAt = .distantFuture
        let isShardDue = clock(index) >= node.shardDeadline
        let isControlDue = clock(index) >= node.controlDeadline
        if isShardDue {
            let wall = wallClock(index) + .seconds(mutant == .expiredEarly ? 3600 : 0)
            shard(index) { machine, now, actions in machine.timerFired(now: now, wallTime: wall, into: &actions) }
        }
        if isControlDue { control(index) { machine, now, actions in machine.timerFired(now: now, into: &actions) } }
        regionLinks(index) { $0.timerFired(now: $1, into: &$2) }
        schedule(index)
    }

    // MARK: Actions

    private mutating func carryOut(_ action: ControlAction, on index: Int) {
        switch action {
        case .sendDatagram(let datagram, let target):
            sendDatagram(datagram, from: index, to: target)
        case .send(let peer, let message):
            if let to = nodes.route(from: index, to: peer) { send(.control(message), from: index, to: to) }
        case .link(let peers):
            link(to: peers, on: index)
        case .persist(let record):
            agenda.add(.ringSynced(record), on: nodes[index], at: mutant == .ringBeforeSync ? now : syncEnd(index))
        case .persistVote(let vote, let token):
            agenda.add(.voteSynced(vote, token: token), on: nodes[index], at: syncEnd(index))
        case .changeAnswer(let token, let answer):
            journal.note(.change, UInt64(index), token, saying: "change \(token): \(answer)".prefix(90).description)
        case .removed(let record), .outvoted(let record):
            removed(index, epoch: record.number)
        case .adopt(let record):
            adopt(record, on: index)
        case .initAnswer(_, let answer):
            journal.note(.initialized, UInt64(index), saying: "init: \(answer)".prefix(80).description)
        case .identityConflict(let address):
            guard options.restores + options.clones > 0 else {
                return violate(.directories, "n\(index) sees its identity used from \(address)")
            }
            journal.note(.claimed, UInt64(index), saying: "n\(index) sees its identity used from \(address)")
            agenda.add(.claimed(address: address), on: nodes[index], at: now + agenda.latency() + agenda.latency())
        case .unsupportedVersion(let version):
            violate(.epochChain, "n\(index) sees cluster version \(version), which nobody asked for")
        case .forked(let epoch, let peer):
            violate(.epochChain, "n\(index) and \(peer) have different records of epoch \(epoch)")
        case .ringRefused(let peer, let refusal):
            // A waiting node often hears of rings that do not contain it.
            if case .notAMember = refusal, nodes[index].table == nil { break }
            violate(.epochChain, "n\(index) refused the ring of \(peer): \(refusal)")
        case .memberChanged(let node, let status):
            journal.note(.status, UInt64(index), node.low, saying: "n\(index) holds \(node) for \(status)")
        case .datagramDropped:
            break
        }
    }

    private mutating func link(to peers: [ControlAction.Peer], on index: Int) {
        let known = nodes[index].peers
        nodes[index].peers = peers.compactMap { nodes.place(of: $0.node, at: $0.address) }
        for to in nodes[index].peers where !known.contains(to) {
            // If a node has moved to another address, the links to its old one are closed.
            for before in known where nodes[before].id == nodes[to].id { network.close(Route(index, before)) }
            agenda.add(.dial(from: index, to: to), at: now + agenda.latency())
        }
    }

    private mutating func adopt(_ record: EpochRecord, on index: Int) {
        journal.note(.adopted, UInt64(index), record.number.rawValue, saying: "n\(index) adopts epoch \(record.number)")
        let table = RingTable(record)
        let former: RingTable = exchange(&nodes[index].table, with: table) ?? table
        let node = nodes[index].id
        nodes[index].disk.index.giveUp { key in
            let slot: Slot = table.slot(of: key)
            return !table.owners(of: slot).contains(node) || !former.owners(of: slot).contains(node)
        }
        nodes[index].identityGuard.keep(only: nodes[index].control.members.map(\.description.id))
        checkAdoption(of: record, table, on: index)
        let seen: RingTable = saboteur.tamper(with: table, of: record)
        shard(index) { machine, now, actions in machine.ringAdopted(seen, now: now, into: &actions) }
        regionLinks(index) { $0.ringAdopted(record, now: $1, into: &$2) }
        for slot in saboteur.earlyMerges(table, on: index) {
            control(index) { $0.slotMerged(slot, version: table.version(of: slot), now: $1, into: &$2) }
        }
        guard saboteur.dropOldCopies(table, of: record, on: index) else { return }
        durability.checkKept("n\(index) has deleted copies before their new owners have them")
    }

    private mutating func carryOut(_ action: ShardAction, on index: Int) {
        switch action {
        case .send:
            preconditionFailure("sends are carried out where they are found")
        case .frame(let token, let frame):
            sendToClient(frame, from: index, token: token)
        case .close(let token, let code):
            closeClient(from: index, token: token, code)
        case .append(let records, let isDurable, let token):
            append(records, isDurable: isDurable, token: token, on: index)
        case .read(let locations, let token):
            read(locations, token: token, on: index)
        case .freed(let segment, let bytes):
            guard mutant != .freedNotReported else { break }
            nodes[index].disk.log.release(segment: segment, bytes: bytes)
            cleanSoon(on: index)
        case .cleaned(let segment):
            cleaned(segment, on: index)
        case .merged(let slot, let version):
            merged(slot, version: version, on: index)
        case .restored(let slot):
            restored(slot, on: index)
        case .lost(let loss):
            lost(loss, on: index)
        case .rewind(let restoration):
            rewind(index, from: restoration)
        case .checkLog:
            checkLog(on: index)
        case .mailboxAnswer(let token, let answer) where token >= Guests.firstToken:
            if token == guests.token { guests.mailboxAnswer = answer }
        case .mailboxAnswer(let token, let answer):
            relations.answered(token, isSo: answer == .erased)
        case .registerAnswer(let token, let answer):
            registerAnswered(token, answer)
        }
    }

    /// A node has adopted a ring.
    mutating func checkAdoption(of ring: EpochRecord, _ table: RingTable, on index: Int) {
        // The ring of an outdated directory is not one that its node has adopted last.
        guard nodes[index].foreignDirectory == nil else { return }
        let region: Int = nodes.region(of: index)
        damage.adopted(table, on: index)
        let isNew = nodes.epochs[region].record(of: ring.number) == nil
        for found in nodes.epochs[region].adopt(ring, table, by: nodes[index].id, index: index) {
            violate(found.rule, found.text)
        }
        guard isNew else { return }
        durability.noteLostMajority(ring, in: region)
        for user in nodes.homes.movers { homeCheck.checkSingleHome(of: user) }
        guard ring.number == nodes.epochs[region].ring?.epoch else { return }
        damage.noteRingForLosses(ring)
        durability.checkKept("epoch \(ring.number) is current")
    }

    /// A node has complete data of a slot.
    mutating func merged(_ slot: Slot, version: SlotVersion, on index: Int) {
        journal.note(
            .merged, UInt64(index), UInt64(slot.index), version.rawValue,
            saying: "n\(index) has merged slot \(slot)")
        control(index) { machine, now, actions in machine.slotMerged(slot, version: version, now: now, into: &actions) }
    }

    /// A node is not a member any more: its process ends and does not return.
    mutating func removed(_ index: Int, epoch: Epoch) {
        journal.note(.removed, UInt64(index), epoch.rawValue, saying: "n\(index) is no member of epoch \(epoch)")
        guard nodes[index].foreignDirectory == nil else { return crash(index) }
        nodes[index].isRemoved = true
        agenda.add(.fault(.crash(node: index)), inMilliseconds: random.below(2000))
    }

    /// Call it before the first ring, which gets the lowest version that its members offer.
    mutating func offerFormerVersion() {
        let version: ClusterVersion = EpochRecord.scaleVersion - 1
        let member: NodeID = nodes[options.nodes - 1].id
        control(0) { machine, _, actions in
            machine.offered(VersionOffer(versions: version...version), by: member, into: &actions)
        }
    }
}
