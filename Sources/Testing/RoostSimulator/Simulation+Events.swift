import RoostControl
import RoostMessages
import RoostNode
import RoostRing

extension Simulation {
    mutating func handle(_ event: SimulationEvent) {
        if let node = event.process, nodes[node].isPaused {
            nodes[node].stalled.append(arrived(event))
            return
        }
        switch event {
        case .process(let node, let incarnation, let event):
            if nodes[node].isUp, nodes[node].incarnation == incarnation { handle(event, on: node) }
        case .datagram(let from, let to, let datagram): datagramArrived(from: from, to: to, datagram)
        case .dial(let from, let to): dial(from: from, to: to)
        case .linkLost(let from, let to, let link): linkLost(from: from, to: to, link: link)
        case .restart(let node): start(node)
        case .clientFrame(let node, let person, let connection, let frame):
            clientFrame(person, connection: connection, at: node, frame)
        case .serverFrame(let person, let connection, let frame): serverFrame(person, connection: connection, frame)
        case .serverClosed(let person, let connection, let code): serverClosed(person, connection: connection, code)
        case .connect(let person): connect(person)
        case .produce(let person): writers.produce(person)
        case .link(let person): submit(devices.link(person))
        case .revoke(let person): submit(devices.revoke(person))
        case .write(let person, let recipient): writers.write(person, to: recipient)
        case .insist(let change): submit(groupLoad.insist(on: change))
        case .acknowledge(let person, let connection): readers.acknowledge(person, connection: connection)
        case .resend(let person, let connection, let to): writers.resend(person, connection: connection, to: to)
        case .ask(let person, let connection): writers.query(person, connection: connection)
        case .account(let node, let operation): submit(accounts.ask(operation, at: node))
        case .changeGroup(let node, let group): submit(groupLoad.change(group, at: node))
        case .type(let person): typists.type(person)
        case .readMessages(let person): readers.readMessages(person)
        case .knowReceipts(let person, let connection): readers.knowReceipts(person, connection: connection)
        case .relationChange(let relationChange, let pair): submit(relations.add(relationChange, pair))
        case .askRelationChange(let person): submit(relations.ask(for: person))
        case .takeHandle(let node): submit(handleLoad.take(at: node))
        case .stepHandle(let reservation): submit(handleLoad.step(reservation))
        case .useChain(let node): submit(chainLoad.use(at: node))
        case .misbehave(let client): misbehave(client)
        case .look: operators.look { ask($0, at: $1) }
        case .heartbeat: sendPositions()
        case .saveIncarnations: saveIncarnations()
        case .setRight(let node): setRight(node)
        case .knock(let caller, let node): knock(caller, at: node)
        case .signal(let end, let signal): signalArrived(signal, at: end)
        case .setFence(let order): if isFaulty || staysAtHome { submit(moveLoad.setFence(for: order)) }
        case .fault(let fault): handle(fault)
        }
    }

    private mutating func handle(_ event: ProcessEvent, on index: Int) {
        switch event {
        case .peerBytes(let from, let link, let bytes): peerBytes(from: from, to: index, link: link, bytes)
        case .timer(let deadline): nodeTimer(index, deadline: deadline)
        case .synced(let position, let token, let locations):
            sync(position, on: index)
            journal.note(
                .synced, UInt64(index), UInt64(position.segment), UInt64(position.bytes), saying: "n\(index) synced")
            written(index, token: token, locations: locations)
        case .written(let token, let locations): written(index, token: token, locations: locations)
        case .read(let token, let bodies):
            // The log reports damage before it answers the read.
            reportDamage(examine(nodes[index].disk.log.takeFailedReads(), on: index), on: index)
            shard(index) { machine, now, actions in machine.read(token, bodies: bodies, now: now, into: &actions) }
        case .clean: clean(on: index)
        case .checked(let segments, let isAsked): checked(index, segments: segments, isAsked: isAsked)
        case .deletion(let segment, let position):
            sync(position, on: index)
            delete(segment, on: index)
        case .ringSynced(let record):
            if mutant != .ringBeforeSync { nodes[index].disk.ring = record.encode() }
            control(index) { machine, now, actions in machine.persisted(record, now: now, into: &actions) }
        case .voteSynced(let vote, let token):
            nodes[index].disk.vote = vote.encode()
            control(index) { machine, now, actions in machine.votePersisted(token, now: now, into: &actions) }
        case .clientGone(let token): clientGone(index, token: token)
        case .drainTick: SimulatedDrain.tick(on: index, in: &self)
        case .claimed(let address): verifyIdentity(of: index, claimedAt: address)
        }
    }

    /// Bytes that have arrived at a stopped process stay in its socket, even if the link breaks.
    private func arrived(_ event: SimulationEvent) -> SimulationEvent {
        guard case .process(let to, let incarnation, .peerBytes(let from, let link, let bytes)) = event,
            network.link(Route(from, to)) == link
        else { return event }
        return .process(node: to, incarnation: incarnation, .peerBytes(from: from, link: VirtualNetwork.arrived, bytes))
    }

    private mutating func handle(_ fault: Fault) {
        switch fault {
        case .changeRing: operators.changeRing { ask($0, at: $1) }
        case .shrink: operators.shrink { ask($0, at: $1) }
        case .changeSettings: operators.changeSettings { ask($0, at: $1) }
        case .finalizeUpgrade: operators.finalizeUpgrade { ask($0, at: $1) }
        case .away(let person, let isAway): setAway(person, isAway)
        case .crash(let node): crash(node.map(nodes.occupant))
        case .drain(let node): SimulatedDrain.begin(on: nodes.occupant(for: node), in: &self)
        case .pause(let node): pause(nodes.occupant(for: node))
        case .resume(let node, let incarnation): resume(node, incarnation: incarnation)
        case .cut(let from, let to, let both):
            cut(from: nodes.occupant(for: from), to: nodes.occupant(for: to), both: both)
        case .heal(let from, let to, let both):
            heal(from: nodes.occupant(for: from), to: nodes.occupant(for: to), both: both)
        case .clog(let from, let to): clog(from: nodes.occupant(for: from), to: nodes.occupant(for: to))
        case .unclog(let from, let to): unclog(from: nodes.occupant(for: from), to: nodes.occupant(for: to))
        case .breakConnection(let person): breakConnection(person)
        case .slowDisk(let node, let milliseconds): slowDisk(node, milliseconds: milliseconds)
        case .diskFull(let node, let isFull): setDiskFull(node, isFull)
        case .clockJump(let node, let seconds): clockJump(node, seconds: seconds)
        case .wipe(let node): wipe(nodes.occupant(for: node))
        case .bitRot(let node, let isRuinous): rot(nodes.occupant(for: node), isRuinous: isRuinous)
        case .loseMajority: loseMajority()
        case .rewind: rewindWithoutLoss()
        case .copyDirectory(let node): copyDirectory(of: nodes.occupant(for: node))
        case .restore(let node): restore(nodes.occupant(for: node))
        case .clone(let node): clone(nodes.occupant(for: node))
        case .regionsCut(let regions, let isCut): if isFaulty { setCut(regions, isCut) }
        case .moveHome(let user): if isFaulty { submit(moveLoad.move(user)) }
        }
    }
}
