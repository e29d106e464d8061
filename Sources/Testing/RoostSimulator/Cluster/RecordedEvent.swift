import RoostControl
import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostPeerCodec
import RoostRing
import RoostServerCore

/// An event of a simulation as it reaches a machine, with a copy of the machine from just before.
///
/// The copy may take any other event instead: the simulation continues without it.
public enum RecordedEvent: Sendable {
    /// A frame from another node, without its length.
    case peerFrame(ShardMachine, ControlMachine, from: NodeID, bytes: [UInt8], now: Instant)
    /// A gossip datagram.
    case datagram(ControlMachine, from: IPEndpoint, bytes: [UInt8], now: Instant)
    /// A frame from a client.
    case clientFrame(ShardMachine, session: GatewayToken, ClientFrame, now: Instant, wallTime: WallTime)
    /// A record of the log, at the start of a node with this ring.
    case record(ShardMachine, LogRecord, at: LogLocation, EpochRecord, now: Instant)
}

extension Simulation {
    /// Shows an observer a message that a node sends to itself as if it came from another node.
    func show(_ message: PeerMessage, sentBy index: Int) {
        guard let observer else { return }
        var writer = ByteWriter()
        PeerFrame.write(.message(message), to: &writer)
        let node = nodes[index]
        observer(
            .peerFrame(
                node.shard, node.control, from: nodes[(index + 1) % nodes.count].id,
                bytes: Array(writer.bytes[PeerFrame.lengthBytes...]), now: clock(index)))
    }
}
