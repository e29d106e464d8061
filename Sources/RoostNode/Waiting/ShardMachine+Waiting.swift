import RoostCore
import RoostMailbox
import RoostRing

/// The shard's part in push notifications: it says when a mailbox has changed, and on request what waits in it.
extension ShardMachine {
    /// Turns the events on, before the first ring.
    /// - Parameter everybody: whether users without a push subscription have events too.
    public mutating func watchWaiting(everybody: Bool) {
        replica.waiting.isOn = true
        replica.waiting.coversEverybody = everybody
    }

    /// Removes and returns the events since the last call; `nil` if there are none. Call it after each step.
    public mutating func takeWaitingEvents() -> [(user: Address, event: WaitingEvent)]? {
        guard !replica.waiting.events.isEmpty else { return nil }
        defer { replica.waiting.events = [] }
        return replica.waiting.events
    }

    /// Asks what waits for a user. Exactly one `report` event answers, possibly after reads of the log.
    public mutating func reportWaiting(of user: Address, into actions: inout [ShardAction]) {
        replica.reportWaiting(of: user, checked: [], into: &actions)
    }

    /// Notes whether this node notifies the users of a slot: it is the first owner that is alive. Without a majority it
    /// would not learn of sessions and acks.
    mutating func updateNotifier(of slot: Slot, _ owners: Owners, hasQuorum: Bool) {
        guard replica.waiting.isOn, slot.shard(of: shardCount) == shard else { return }
        guard hasQuorum, owners.current.first(where: { !gateway.unreachable.contains($0) }) == node else {
            replica.waiting.slots.remove(slot)
            return
        }
        guard replica.waiting.slots.insert(slot).inserted else { return }
        for user in replica.users(of: slot) { replica.note(.inherited, of: user) }
    }
}
