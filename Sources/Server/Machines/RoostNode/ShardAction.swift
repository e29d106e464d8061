import RoostCore
import RoostFrames
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore

/// A shard's instructions to its shell, which carries them out in order.
public enum ShardAction: Equatable, Sendable {
    /// Send a message to a node. A message to the node itself goes to the shard it is for.
    case send(NodeID, PeerMessage)
    /// Send a frame to a client.
    case frame(GatewayToken, ServerFrame)
    /// Close a client's connection after the frames before this action.
    case close(GatewayToken, CloseCode)
    /// Append these records to the log and answer with `appended`: after the sync if they are durable, otherwise after
    /// the write.
    case append([LogRecord], isDurable: Bool, token: UInt64)
    /// Read these bodies from the log and answer with `read`.
    case read([LogLocation], token: UInt64)
    /// Bytes of a segment are no longer needed.
    case freed(segment: UInt32, bytes: UInt32)
    /// This shard no longer needs the segment.
    case cleaned(segment: UInt32)
    /// This node has all data of a moving slot on disk. The voters must learn of it.
    case merged(Slot, version: SlotVersion)
    /// A damaged slot is repaired as far as possible, or no longer belongs to this node.
    case restored(Slot)
    /// No owner has a whole copy of this data. Record that on disk before the later appends, which make the shard
    /// forget it.
    indirect case lost(DataLoss)
    /// Unknown records are lost on all owners that had them: replace this restoration of the ring by a `Rewind`. The
    /// shard repeats it until its ring has another one.
    indirect case rewind(from: Restoration?)
    /// Read the whole log from the disk, report its damage with `slotsDamaged`, and then answer with `logChecked`.
    case checkLog
    /// The answer to a register request.
    case registerAnswer(token: UInt64, RegisterAnswer)
    /// The answer to a mailbox query.
    case mailboxAnswer(token: UInt64, MailboxAnswer)
}
