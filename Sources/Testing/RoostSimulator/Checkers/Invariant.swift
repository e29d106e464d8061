/// The rules that must always hold. The simulator checks each one as early as it can.
public enum Invariant: String, CaseIterable, Sendable {
    /// Every `sent` message that is not delivered yet is on the synced disks of a majority of its owners.
    /// Unreadable bytes are no copy. Damage excuses an owner until its repair, but never the loss of the last copy.
    case sentDurable = "I1 sent is durable"
    /// First deliveries of a stream come in order and without gaps.
    case order = "I2 order"
    /// No watermark or receipt is above what the device has stored.
    case watermark = "I3 watermark"
    /// Only answers of one slot version are counted together, and a replica serves no other version than its own.
    case fence = "I4 fence"
    /// Each epoch has one record, which follows from the previous one. A node never returns to an older epoch, not even
    /// after a crash.
    case epochChain = "I5 epochs"
    /// Owners are distinct and, while nothing moves, spread evenly.
    case ring = "I6 ring"
    /// Accounts are linearizable.
    case registers = "I7 registers"
    /// No answer leaves a node before its record is on stable storage.
    case syncBeforeAnswer = "I9 sync before answer"
    /// Queues, frames and windows stay within their limits.
    case limits = "I10 limits"
    /// Only messages that were sent are delivered, unchanged and to the right person.
    case delivery = "I11 delivery"
    /// A directory that does not match its node's history answers no requests, and a node's own directory is never
    /// refused.
    case directories = "one directory, one node"
    /// Presence and typing are shown only to people who may see them, and only while they are recent. In the end
    /// everybody sees the current state.
    case presence = "presence"
    /// Turning read receipts off hides them both ways, and a device never gets a receipt again that it has confirmed.
    case receipts = "receipts"
    /// A message expires when its lifetime is over and not before, and its sender is told if no device had it.
    case expiry = "messages expire in time"
    /// An author is told of a new identity, and of each message that a reader will not get.
    case losses = "losses are told"
    /// A removed device cannot log in any more.
    case access = "access"
    /// No message from a blocked sender arrives.
    case blocks = "blocks"
    /// No message from a sender who has to ask first arrives before it is accepted.
    case consent = "consent"
    /// Erased messages do not come back.
    case erased = "erased"
    /// No two accounts have the same e-mail address or telephone number.
    case handles = "handles"
    /// Reads of a device chain never contradict each other, and a confirmed entry stays.
    case chains = "device chains"
    /// A group has one sequence. Current members get all of it, and nobody else gets anything.
    case groupOrder = "I12 groups"
    /// A client that follows the rules is never refused for good.
    case clientRules = "client rules"
    /// Everything that is written can be read by a peer and after a restart.
    case wire = "wire"
    /// The log returns every synced record and cuts off torn ones.
    case log = "log"
    /// After a repair, the node's own disk has every damaged message, register and mark again. In the end no damaged
    /// segment is left.
    case repaired = "damage is repaired"
    /// A node reports a loss if damage has taken the last copy, and only then. The senders are told.
    case lossReports = "losses are reported"
    /// No message is deleted while a device of the account still needs it.
    case dropped = "I13 nothing is dropped early"
    /// After all faults have healed, the owners of a slot have equal copies, and no other node has one.
    case copies = "copies are equal"
    /// Records that are no longer needed leave the disks.
    case diskUse = "disk use falls"
    /// After all faults have healed, all pending work gets done.
    case liveness = "liveness"
    /// Hostile clients do not disturb honest people, and learn nothing that they may not know.
    case hostile = "hostile clients"
    /// A name is created in one region only.
    case names = "one account for a name"
    /// Only a user's home region serves it. In the end every move is over, and no other region keeps its data.
    case homes = "one home"
    /// A region that is cut off goes on for its own people and groups.
    case isolation = "a region goes on alone"
    /// A drain ends in its time, and leaves no client.
    case drains = "drains end"
    /// A scenario ends as planned.
    case scenario = "scenario"
}

/// A broken rule, with the details.
public struct Violation: Equatable, Sendable, CustomStringConvertible {
    /// The rule that was broken.
    public let rule: Invariant
    /// What happened, and where.
    public let text: String

    /// The rule, followed by the text.
    public var description: String { "\(rule.rawValue): \(text)" }
}
