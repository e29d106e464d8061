import RoostConsensus
import RoostCore

/// A message between nodes about the cluster.
public enum ControlMessage: Equatable, Sendable {
    /// Asks for the other node's ring record.
    case fetchRing
    /// Paxos phase one on the record of an epoch; answered by `epochPromised`, `epochConflict` or `ring`.
    case prepareEpoch(token: UInt64, epoch: Epoch, ballot: Ballot)
    /// Paxos phase one for a rescue: the remaining nodes decide alone, because these members are lost, and with them a
    /// majority of the voters. Answered like `prepareEpoch`. Nodes that do not consider all of them dead give no
    /// answer.
    case prepareRescue(token: UInt64, epoch: Epoch, ballot: Ballot, lost: [NodeID])
    /// A durable promise to accept no lower ballots than this one.
    case epochPromised(token: UInt64, ballot: Ballot, accepted: Ballot, value: [UInt8])
    /// Paxos phase two on the record of an epoch; answered by `epochAccepted`, `epochConflict` or `ring`.
    case acceptEpoch(token: UInt64, epoch: Epoch, ballot: Ballot, value: [UInt8])
    /// The value was durably accepted under this ballot.
    case epochAccepted(token: UInt64, ballot: Ballot)
    /// The ballot is too low, because a higher one was promised.
    case epochConflict(token: UInt64, ballot: Ballot, promised: Ballot)
    /// The sender, a future owner, has all data of these slots at these versions on disk.
    case merged([MergedSlot])
    /// An encoded ring record. The recipient validates it like any external input.
    case ring([UInt8])
    /// Asks for the other node's status. Answered by `status` with the same token.
    case askStatus(token: UInt64)
    /// The sender's status.
    case status(token: UInt64, NodeStatus)
}

/// A slot whose data a node has completely, at some version.
public struct MergedSlot: Equatable, Sendable {
    /// The slot.
    public var slot: Slot
    /// The slot's version.
    public var version: SlotVersion

    /// Makes an entry.
    public init(slot: Slot, version: SlotVersion) {
        self.slot = slot
        self.version = version
    }
}
