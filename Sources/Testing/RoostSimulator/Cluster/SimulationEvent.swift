import RoostControl
import RoostCore
import RoostFrames
import RoostMembership
import RoostMessages
import RoostRing
import RoostServerCore

/// All events that can happen next.
enum SimulationEvent {
    case process(node: Int, incarnation: Int, ProcessEvent)
    case datagram(from: Int, to: Int, GossipDatagram)
    case dial(from: Int, to: Int)
    case linkLost(from: Int, to: Int, link: Int)
    case restart(node: Int)
    case clientFrame(node: Int, person: Int, connection: Int, ClientFrame)
    case serverFrame(person: Int, connection: Int, ServerFrame)
    case serverClosed(person: Int, connection: Int, CloseCode)
    case connect(person: Int)
    case produce(person: Int)
    case link(person: Int)
    case revoke(person: Int)
    case write(person: Int, to: Recipient)
    case insist(groupChange: Int)
    case acknowledge(person: Int, connection: Int)
    case resend(person: Int, connection: Int, to: Recipient)
    case ask(person: Int, connection: Int)
    case account(node: Int, operation: Int)
    case changeGroup(node: Int, group: Int)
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
    case setRight(node: Int)
    case knock(FarNetwork.End, at: Int)
    case signal(FarNetwork.End, FarNetwork.Signal)
    case setFence(order: Int)
    case fault(Fault)

    /// The node whose process must run to receive the event.
    var process: Int? {
        switch self {
        case .process(let node, _, _), .clientFrame(let node, _, _, _), .account(let node, _),
            .changeGroup(let node, _), .takeHandle(let node), .useChain(let node):
            node
        case .datagram(_, let to, _), .knock(_, let to): to
        case .signal(let end, _): end.node
        case .dial(let from, _), .linkLost(let from, _, _): from
        case .restart, .serverFrame, .serverClosed, .connect, .produce, .link, .revoke, .write, .insist, .acknowledge,
            .resend, .ask, .type, .readMessages, .knowReceipts, .relationChange, .askRelationChange, .stepHandle,
            .misbehave, .look, .fault, .heartbeat, .saveIncarnations, .setRight, .setFence:
            nil
        }
    }
}

/// An event for one process of a node. It is lost if that process has ended.
enum ProcessEvent {
    case peerBytes(from: Int, link: Int, [UInt8])
    case timer(deadline: Instant)
    case synced(upTo: VirtualLog.Position, token: UInt64, locations: [LogLocation])
    case written(token: UInt64, locations: [LogLocation])
    case read(token: UInt64, bodies: [[UInt8]?])
    case clean
    case checked(segments: [UInt32], isAsked: Bool)
    case deletion(segment: UInt32, upTo: VirtualLog.Position)
    case ringSynced(EpochRecord)
    case voteSynced(EpochVote, token: UInt64)
    case clientGone(GatewayToken)
    case drainTick
    case claimed(address: String)
}

/// Faults, and their repairs.
enum Fault {
    case changeRing
    case shrink
    case changeSettings
    case finalizeUpgrade
    case away(person: Int, Bool)
    case crash(node: Int?)
    case drain(node: Int)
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
