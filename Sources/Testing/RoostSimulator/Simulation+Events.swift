import RoostControl
import RoostCore
import RoostFrames
import RoostMembership
import RoostMessages
import RoostRing
import RoostServerCore

extension Simulation {
    /// All events that can happen next.
    enum Event {
        case nodeTimer(node: Int, incarnation: Int, deadline: Instant)
        case peerBytes(from: Int, to: Int, link: Int, incarnation: Int, [UInt8])
        case datagram(from: Int, to: Int, GossipDatagram)
        case dial(from: Int, to: Int)
        case linkLost(from: Int, to: Int, link: Int)
        case synced(node: Int, incarnation: Int, upTo: VirtualLog.Position, token: UInt64, locations: [LogLocation])
        case written(node: Int, incarnation: Int, token: UInt64, locations: [LogLocation])
        case refused(node: Int, incarnation: Int, token: UInt64)
        case read(node: Int, incarnation: Int, token: UInt64, bodies: [[UInt8]?])
        case clean(node: Int, incarnation: Int)
        case checked(node: Int, incarnation: Int, segments: [UInt32], isAsked: Bool)
        case deletion(node: Int, incarnation: Int, segment: UInt32, upTo: VirtualLog.Position)
        case ringSynced(node: Int, incarnation: Int, EpochRecord)
        case restart(node: Int)
        case clientFrame(node: Int, person: Int, connection: Int, ClientFrame)
        case clientGone(node: Int, incarnation: Int, token: GatewayToken)
        case serverFrame(person: Int, connection: Int, ServerFrame)
        case serverClosed(person: Int, connection: Int, CloseCode)
        case connect(person: Int)
        case produce(person: Int)
        case link(person: Int)
        case revoke(person: Int)
        case write(person: Int, to: Recipient)
        case insist(groupChange: Int)
        case acknowledge(person: Int, connection: Int)
        case resend(person: Int, connection: Int, to: Int)
        case ask(person: Int, connection: Int)
        case account(node: Int, operation: Int)
        case changeGroup(node: Int, group: Int)
        case resendToGroup(person: Int, connection: Int, group: Int)
        case voteSynced(node: Int, incarnation: Int, EpochVote, token: UInt64)
        case type(person: Int)
        case readMessages(person: Int)
        case knowReceipts(person: Int, connection: Int)
        case relationChange(RelationLoad.RelationChange, RelationLoad.Pair)
        case askRelationChange(person: Int)
        case takeHandle(node: Int)
        case stepHandle(reservation: Int)
        case useChain(node: Int)
        case misbehave(client: Int)
        case look
        case heartbeat
        case saveIncarnations
        case claimed(node: Int, incarnation: Int, address: String)
        case setRight(node: Int)
        case knock(FarNetwork.End, at: Int)
        case signal(FarNetwork.End, FarNetwork.Signal)
        case setFence(order: Int)
        case fault(Fault)
    }

    /// Faults, and their repairs.
    enum Fault {
        case changeRing
        case shrink
        case changeSettings
        case finalizeUpgrade
        case away(person: Int, Bool)
        case crash(node: Int?)
        case pause(node: Int)
        case resume(node: Int, incarnation: Int)
        case cut(from: Int, to: Int, both: Bool)
        case heal(from: Int, to: Int, both: Bool)
        case clog(from: Int, to: Int)
        case unclog(from: Int, to: Int)
        case breakConnection(person: Int)
        case slowDisk(node: Int, milliseconds: Int)
        case diskFull(node: Int, Bool)
        case clockJump(node: Int, seconds: Int)
        case wipe(node: Int)
        case bitRot(node: Int, isRuinous: Bool)
        case loseMajority
        case rewind
        case copyDirectory(node: Int)
        case restore(node: Int)
        case clone(node: Int)
        case regionsCut(Route, Bool)
        case moveHome(Address)
    }

    mutating func handle(_ event: Event) {
        if let node = process(of: event), nodes[node].isPaused {
            nodes[node].stalled.append(arrived(event))
            return
        }
        switch event {
        case .nodeTimer(let node, let incarnation, let deadline):
            nodeTimer(node, incarnation: incarnation, deadline: deadline)
        case .peerBytes(let from, let to, let link, let incarnation, let bytes):
            peerBytes(from: from, to: to, link: link, incarnation: incarnation, bytes)
        case .datagram(let from, let to, let datagram): datagramArrived(from: from, to: to, datagram)
        case .dial(let from, let to): dial(from: from, to: to)
        case .linkLost(let from, let to, let link): linkLost(from: from, to: to, link: link)
        case .synced(let node, let incarnation, let position, let token, let locations):
            synced(node, incarnation: incarnation, upTo: position, token: token, locations: locations)
        case .written(let node, let incarnation, let token, let locations):
            written(node, incarnation: incarnation, token: token, locations: locations)
        case .refused(let node, let incarnation, let token): appendRefused(node, incarnation: incarnation, token: token)
        case .read(let node, let incarnation, let token, let bodies):
            readDone(node, incarnation: incarnation, token: token, bodies: bodies)
        case .clean(let node, let incarnation): clean(on: node, incarnation: incarnation)
        case .checked(let node, let incarnation, let segments, let isAsked):
            checked(node, incarnation: incarnation, segments: segments, isAsked: isAsked)
        case .deletion(let node, let incarnation, let segment, let position):
            deleteSegment(segment, on: node, incarnation: incarnation, upTo: position)
        case .ringSynced(let node, let incarnation, let record): ringSynced(node, incarnation: incarnation, record)
        case .restart(let node): start(node)
        case .clientFrame(let node, let person, let connection, let frame):
            clientFrame(person, connection: connection, at: node, frame)
        case .clientGone(let node, let incarnation, let token): clientGone(node, incarnation: incarnation, token: token)
        case .serverFrame(let person, let connection, let frame): serverFrame(person, connection: connection, frame)
        case .serverClosed(let person, let connection, let code): serverClosed(person, connection: connection, code)
        case .connect(let person): connect(person)
        case .produce(let person): produce(person)
        case .link(let person): link(person)
        case .revoke(let person): revoke(person)
        case .write(let person, let recipient): write(person, to: recipient)
        case .insist(let change): insist(on: change)
        case .acknowledge(let person, let connection): acknowledge(person, connection: connection)
        case .resend(let person, let connection, let to): resend(person, connection: connection, to: to)
        case .ask(let person, let connection): ask(person, connection: connection)
        case .account(let node, let operation): beginAccountOperation(operation, at: node)
        case .changeGroup(let node, let group): changeGroup(group, at: node)
        case .resendToGroup(let person, let connection, let group):
            resendToGroup(person, connection: connection, group: group)
        case .voteSynced(let node, let incarnation, let vote, let token):
            voteSynced(node, incarnation: incarnation, vote, token: token)
        case .type(let person): type(person)
        case .readMessages(let person): readMessages(person)
        case .knowReceipts(let person, let connection): knowReceipts(person, connection: connection)
        case .relationChange(let relationChange, let pair): self.relationChange(relationChange, pair)
        case .askRelationChange(let person): askRelationChange(of: person)
        case .takeHandle(let node): takeHandle(at: node)
        case .stepHandle(let reservation): stepHandle(reservation)
        case .useChain(let node): useChain(at: node)
        case .misbehave(let client): misbehave(client)
        case .look: look()
        case .heartbeat: sendPositions()
        case .saveIncarnations: saveIncarnations()
        case .claimed(let node, let incarnation, let address):
            verifyIdentity(of: node, incarnation: incarnation, claimedAt: address)
        case .setRight(let node): setRight(node)
        case .knock(let caller, let node): knock(caller, at: node)
        case .signal(let end, let signal): signalArrived(signal, at: end)
        case .setFence(let order): setFence(for: order)
        case .fault(let fault): handle(fault)
        }
    }

    /// The node whose process must run to receive the event.
    private func process(of event: Event) -> Int? {
        switch event {
        case .nodeTimer(let node, _, _), .synced(let node, _, _, _, _), .written(let node, _, _, _),
            .refused(let node, _, _), .read(let node, _, _, _), .clean(let node, _),
            .deletion(let node, _, _, _), .checked(let node, _, _, _),
            .ringSynced(let node, _, _), .clientFrame(let node, _, _, _), .clientGone(let node, _, _),
            .voteSynced(let node, _, _, _), .claimed(let node, _, _),
            .account(let node, _), .changeGroup(let node, _), .takeHandle(let node), .useChain(let node):
            node
        case .peerBytes(_, let to, _, _, _), .datagram(_, let to, _), .knock(_, let to): to
        case .signal(let end, _): end.node
        case .dial(let from, _), .linkLost(let from, _, _): from
        case .restart, .serverFrame, .serverClosed, .connect, .produce, .link, .revoke, .write, .insist, .acknowledge,
            .resend, .resendToGroup,
            .ask, .type, .readMessages, .knowReceipts, .relationChange, .askRelationChange, .stepHandle, .misbehave,
            .look, .fault, .heartbeat, .saveIncarnations, .setRight, .setFence:
            nil
        }
    }

    /// Bytes that have arrived at a stopped process stay in its socket, even if the link breaks.
    private func arrived(_ event: Event) -> Event {
        guard case .peerBytes(let from, let to, let link, let incarnation, let bytes) = event,
            network.link(Route(from, to)) == link
        else { return event }
        return .peerBytes(from: from, to: to, link: VirtualNetwork.arrived, incarnation: incarnation, bytes)
    }

    private mutating func handle(_ fault: Fault) {
        switch fault {
        case .changeRing: changeRing()
        case .shrink: shrink()
        case .changeSettings: changeSettings()
        case .finalizeUpgrade: finalizeUpgrade()
        case .away(let person, let isAway): setAway(person, isAway)
        case .crash(let node): crash(node.map(occupant(for:)))
        case .pause(let node): pause(occupant(for: node))
        case .resume(let node, let incarnation): resume(node, incarnation: incarnation)
        case .cut(let from, let to, let both): cut(from: occupant(for: from), to: occupant(for: to), both: both)
        case .heal(let from, let to, let both): heal(from: occupant(for: from), to: occupant(for: to), both: both)
        case .clog(let from, let to): clog(from: occupant(for: from), to: occupant(for: to))
        case .unclog(let from, let to): unclog(from: occupant(for: from), to: occupant(for: to))
        case .breakConnection(let person): breakConnection(person)
        case .slowDisk(let node, let milliseconds): slowDisk(node, milliseconds: milliseconds)
        case .diskFull(let node, let isFull): setDiskFull(node, isFull)
        case .clockJump(let node, let seconds): clockJump(node, seconds: seconds)
        case .wipe(let node): wipe(occupant(for: node))
        case .bitRot(let node, let isRuinous): rot(occupant(for: node), isRuinous: isRuinous)
        case .loseMajority: loseMajority()
        case .rewind: rewindWithoutLoss()
        case .copyDirectory(let node): copyDirectory(of: occupant(for: node))
        case .restore(let node): restore(occupant(for: node))
        case .clone(let node): clone(occupant(for: node))
        case .regionsCut(let regions, let isCut): if isFaulty { setCut(regions, isCut) }
        case .moveHome(let user): if isFaulty { moveHome(of: user) }
        }
    }
}
