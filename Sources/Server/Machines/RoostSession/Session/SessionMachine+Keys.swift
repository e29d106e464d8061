import OrderedCollections
import RoostCore
import RoostFrames

/// Comparing the device chains for which a client encrypts with those that the nodes know.
///
/// This catches most messages that a new device could not read, or that a removed one could. It can miss some: an owner
/// may be behind, and a chain may change while a message is on its way. So readers compare the chains too.
///
/// Each change is reported once. An owner may report a chain that was never decided. The client then finds nothing new
/// and sends the message again.
extension SessionMachine {
    /// Records the length of this account's device chain, as reported by one owner.
    public mutating func ownKeysChanged(to length: UInt32) {
        ownKeys = length
    }

    /// The chains' lengths if one is longer than the client knows; otherwise `nil`.
    mutating func newerKeys(than seen: SeenKeys, at place: Int?) -> SeenKeys? {
        let (other, reported) = place.map { (outbound.values[$0].keys, outbound.values[$0].reportedKeys) } ?? (0, 0)
        guard seen.own < ownKeys || max(seen.other, reported) < other else { return nil }
        let current = SeenKeys(own: max(seen.own, ownKeys), other: max(seen.other, other))
        ownKeys = 0
        if let place { outbound.values[place].reportedKeys = max(reported, other) }
        return current
    }
}
