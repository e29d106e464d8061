import RoostCore
import RoostMessages
import RoostServerCore

/// The time when a user was last active: the only part of presence that is stored. It is logged and copied like
/// receipts.
extension ReplicaMachine {
    /// Handles a gateway's report of when users were last active.
    mutating func apply(
        _ seen: [PresenceMessage.Seen], of slot: Slot, now: Instant, into actions: inout [ShardAction]
    ) {
        for one in seen {
            let index = enter(one.user, of: slot)
            guard !entries.values[index].accountState.isDeleted, entries.values[index].lastSeen.merge(one.time)
            else {
                continue
            }
            presenceMayHaveChanged(of: one.user)
            logLastSeen(of: one.user, now: now, into: &actions)
        }
    }

    /// Logs a user's latest activity, unless the last record is too recent.
    private mutating func logLastSeen(of user: Address, now: Instant, into actions: inout [ShardAction]) {
        guard let index = entries.index(forKey: user) else { return }
        guard entries.values[index].lastSeen.mayBeLogged(now: now) else {
            presence.unlogged[user] = ()
            return
        }
        presence.unlogged.removeValue(forKey: user)
        entries.values[index].lastSeen.loggedAt = now
        let time = entries.values[index].lastSeen.time
        logMark(.lastSeen(user, at: time), slot: entries.values[index].slot, into: &actions)
    }

    /// Logs the next portion of the activity times that had to wait.
    mutating func logLastSeen(now: Instant, into actions: inout [ShardAction]) {
        for user in presence.unloggedSweep.take(from: presence.unlogged.keys, now: now) {
            guard entries.index(forKey: user) != nil else {
                presence.unlogged.removeValue(forKey: user)
                continue
            }
            logLastSeen(of: user, now: now, into: &actions)
        }
    }
}
