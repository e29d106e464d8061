import RoostCore
import RoostRing

/// The facts about a run that the checkers remember.
struct RunRecord {
    /// A stream from one person to another.
    struct Stream: Hashable, Sendable {
        let sender: Int
        let reader: Int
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
    /// Slots that lost the majority of their disks, where the loss was accepted. After ruinous damage, all slots.
    var withoutMajority: Set<Slot> = []
    /// Messages that were `sent` but only on lost disks, when the loss was accepted.
    var excused: [Stream: Set<StreamNumber>] = [:]
    /// Messages of such streams on the remaining owner's disk: they must all be delivered.
    var kept: [Stream: Set<StreamNumber>] = [:]
    /// The number up to which a stream was `sent` when it lost its majority.
    var sentAtLoss: [Stream: StreamNumber] = [:]
    /// Numbers that readers were told are lost.
    var reportedLost: [Stream: Set<StreamNumber>] = [:]
    /// How often a disk has damaged a log.
    var injuries: Int = 0
    /// How often a data directory was refused.
    var refused = 0
    /// The loads and evictions of the processes before the current ones.
    var loads: Int = 0
    var evictions: Int = 0
}
