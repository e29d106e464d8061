import RoostCore
import RoostMessages
import RoostRing

/// Idle accounts, as the shell and the shard's events see them.
extension ShardMachine {
    private static let resumedAtOnce: Int = 32

    /// Sets which accounts stay in memory. All do until the cluster has version 7.
    public mutating func setCache(_ policy: CachePolicy) { replica.setCache(policy) }

    /// Whether this shard has an account only on disk.
    public func isIdle(_ address: Address, in slot: Slot) -> Bool { replica.isIdle(Whole(of: address, in: slot)) }

    /// How many accounts and entries in memory the steps so far have visited.
    public var work: Int { replica.workDone }

    /// Returns whether an account can be inspected now. Otherwise it is being loaded, and then stays for a second.
    public mutating func load(_ user: Address, into actions: inout [ShardAction]) -> Bool {
        admit(.inspect(user), about: user, into: &actions)
    }

    mutating func admit(_ event: HeldEvent, about user: Address, into actions: inout [ShardAction]) -> Bool {
        guard let slot = ring?.slot(of: user) else { return true }
        return replica.admit(event, about: [Whole(of: user, in: slot)], into: &actions)
    }

    /// Handles events whose accounts are loaded now, until the step has appended something. The log may refuse that,
    /// and the machine must know before the next event. The timer continues.
    mutating func resumeHeld(whileAppendsAre count: Int, now: Instant, into actions: inout [ShardAction]) {
        for _ in 0..<ShardMachine.resumedAtOnce {
            guard replica.pendingAppends == count, let (event, hasFailed) = replica.resume(now: now) else { return }
            defer { replica.resumed() }
            switch event {
            case .message(let message, let peer):
                if !hasFailed { peerSent(message, from: peer, now: now, into: &actions) }
            case .clean(let segment, let records):
                if !hasFailed { clean(segment: segment, records, into: &actions) }
            case .reportWaiting(let user):
                replica.reportWaiting(of: user, checked: [], into: &actions)
            case .expire(let user):
                replica.expireSoon(in: user)
            case .inspect(let user):
                replica.keep(user, for: .seconds(1))
            }
        }
    }
}
