import RoostCore
import RoostNode
import RoostRing

/// The facts about a run that the checkers remember.
struct RunRecord {
    /// A stream from one person to another.
    struct Stream: Hashable, Sendable {
        let sender: Int
        let reader: Int
    }

    /// A slot at one of its versions.
    struct VersionedSlot: Hashable, Sendable {
        let slot: Slot
        let version: SlotVersion
    }

    /// A node that copies a slot.
    struct Copying: Hashable, Sendable {
        let node: Int
        let of: VersionedSlot
    }

    /// A session that a node has subscribed at an owner.
    struct Subscriber: Hashable, Sendable {
        let node: Int
        let owner: Int
        let session: GatewayToken
        let version: SlotVersion
        let isPushed: Bool
    }

    /// The number up to which any gateway reported each stream as `sent`, whether or not the client heard it.
    var sent: [Stream: StreamNumber] = [:]
    /// When a node last received a typing notice of one person to another.
    var typings: [Stream: Instant] = [:]
    /// When each message was first written to a connection.
    var written: [Stream: [StreamNumber: Instant]] = [:]
    /// Messages for which some device got an expiry notice.
    var expired: [Stream: Set<StreamNumber>] = [:]
    /// Messages that some device got with their body.
    var storedWhole: [Stream: Set<StreamNumber>] = [:]
    /// No new receipts are due: from now on confirmed ones must not be repeated.
    var isTellingNothing = false
    /// Messages about presence and typing between nodes.
    var presenceMessages = 0
    /// Slots that lost the majority of their disks, where the loss was accepted.
    var withoutMajority: Set<Slot> = []
    /// Messages that were `sent` but only on lost disks, when the loss was accepted.
    var excused: [Stream: Set<StreamNumber>] = [:]
    /// Messages of such streams on the remaining owner's disk: they must all be delivered.
    var kept: [Stream: Set<StreamNumber>] = [:]
    /// The number up to which a stream was `sent` when it lost its majority.
    var sentAtLoss: [Stream: StreamNumber] = [:]
    /// Numbers that readers were told are lost.
    var reportedLost: [Stream: Set<StreamNumber>] = [:]
    /// How often a data directory was refused.
    var refused = 0
    /// Requests that need answers from a majority, by the gateway's token.
    var requests: [GatewayToken: ReplicaRequest] = [:]
    /// Slots that are being copied, by the token of each request.
    var pulls: [GatewayToken: VersionedSlot] = [:]
    /// For a mutant: the nodes that have confirmed a batch, by its token.
    var keepers: [GatewayToken: Set<Int>] = [:]
    /// For a mutant: the only node from which a new owner has copied a slot.
    var onlySources: [Copying: Int] = [:]
    /// For a mutant: the sessions that nodes have subscribed since they reached the owner.
    var subscribers: Set<Subscriber> = []
    /// Every ring that any node adopted.
    var epochs: [Epoch: EpochRecord] = [:]
    /// The highest epoch that each node ever adopted.
    var adopted: [NodeID: Epoch] = [:]
    /// The current ring: the highest that any node adopted.
    var ring: RingTable?
    /// The record of the current ring.
    var ringRecord: EpochRecord?
}
