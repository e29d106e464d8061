import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// What to do after an append.
enum AppendPurpose: Sendable {
    /// New messages of a batch, by index, preceded by marks. Then inform the sessions, and answer the gateway
    /// unless part of the batch was refused.
    case messages(
        slot: Slot, version: SlotVersion, ReplicaRequest.Replicate, floor: [ReplicaRecord], appended: [Int],
        answer: NodeID?)
    /// Marks. Nothing to do.
    case marks([ReplicaRecord])
    /// A register's state, or marks. Then send the answer, if the slot still has this version.
    case answered([ReplicaRecord], slot: Slot, version: SlotVersion, gateway: NodeID, GatewayReply)
    /// Data from another replica's copy of the slot.
    case copied(slot: Slot, [CopiedRecord])
    /// The record that a slot copy is complete, and marks that are logged with it.
    case merged(slot: Slot, version: SlotVersion, [ReplicaRecord])
    /// Live records from a segment that is being emptied.
    case moved(Relocation)
    /// An empty append that waits for earlier ones. Then report a group mailbox's messages to its sequencer.
    case collect(ReplicaRequest.Collect, slot: Slot, version: SlotVersion, gateway: NodeID)
    /// Expiry notices. Then free the space of the messages and tell their senders.
    case expired([ReplicaRecord], wallTime: WallTime)
    /// Group messages for mailboxes of this shard, preceded by the floors of new streams. Then confirm the slots.
    case fanOut(FanOut, floors: [ReplicaRecord], [ReplicaRecord.FanOutHead], slots: [Slot], gateway: NodeID)
    /// Bundles. Then forget their accounts.
    case evicted(Eviction)
}

/// The live records of a part of a segment that is being emptied.
struct Relocation: Sendable {
    let records: [ReplicaRecord]
    let copies: [LogRecord]
    /// That of bundles if the records replace damaged ones: then no cleaner waits for them.
    let segment: UInt32
    /// The accounts whose bundles these records replace.
    var unpacked: [Whole] = []
}

/// What to do after a read.
enum ReadPurpose: Sendable {
    /// Push the bodies to a session.
    case push(user: Address, device: DeviceID, sessionNumber: SessionNumber, [Mailbox.DueMessage])
    /// Continue a report of what waits.
    case headers(user: Address, [Mailbox.DueMessage], checked: [Mailbox.DueMessage])
    /// Tell the authors of expiring group messages. There is one for each body.
    case origins([ExpiringInGroup])
    /// Answer a fetch.
    case fetch(
        gateway: NodeID, token: GatewayToken, user: Address, device: DeviceID?, GatewayReply.Fetched,
        [PendingMessage])
    /// Bring an idle account back.
    case load(Whole, LogLocation)
    /// Log the bundles with these bodies inside.
    case eviction(Eviction)
    /// Send a page with these bundles.
    case page(CopyPage, [BundleIndex.Row], NodeID, GatewayToken)
    /// Release what a dropped bundle refers to.
    case dropped(BundleIndex.Row, attempts: Int)
}

extension AppendPurpose {
    var subjects: [Address] {
        switch self {
        case .messages(_, _, let batch, _, _, _): [batch.recipient]
        case .collect(let collect, _, _, _): [collect.group]
        case .fanOut(let fanOut, _, _, _, _): fanOut.recipients.map(\.member)
        case .copied(_, let records): records.flatMap(\.record.subjects)
        case .moved(let relocation): relocation.records.flatMap(\.subjects) + relocation.unpacked.map(\.address)
        case .marks(let records), .merged(_, _, let records), .answered(let records, _, _, _, _),
            .expired(let records, _):
            records.flatMap(\.subjects)
        case .evicted: []
        }
    }
}

extension ReadPurpose {
    var subjects: [Address] {
        switch self {
        case .push(let user, _, _, _), .headers(let user, _, _), .fetch(_, _, let user, _, _, _): [user]
        case .origins(let expiring): expiring.flatMap(\.members)
        case .load, .eviction, .page, .dropped: []
        }
    }
}
