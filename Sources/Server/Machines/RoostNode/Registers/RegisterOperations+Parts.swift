import RoostCore
import RoostRegisters
import RoostRing

/// What sequencers, moves and deletion checks ask of the registers. They fetch their answers themselves.
extension RegisterOperations {
    /// Changes a register, or reads it if there is no change. The answer may be there at once.
    ///
    /// Call it only between the gateway's events, which leave no steps behind. A round that ends at once has no other
    /// waiting behind it, so nobody else gets an answer.
    mutating func operate(
        _ change: StoredChange?, key: Address, in region: ClusterID? = nil, for caller: RegisterCaller,
        _ view: inout GatewayView, now: Instant, into actions: inout [ShardAction]
    ) {
        if let change {
            propose(change, key: key, in: region, for: caller, &view, now: now, into: &actions)
        } else {
            read(key, in: region, for: caller, &view, now: now, into: &actions)
        }
        let outcome: RegisterOutcome? = next(&view, now: now, into: &actions)
        precondition(outcome == nil, "the start of an operation answers only its own caller")
    }

    /// The slot of a group's member; `nil` while the member's region is cut off.
    func reachableSlot(of member: Address, in ring: RingTable, _ view: GatewayView) -> Slot? {
        let slot: Slot = view.slot(of: member, in: ring)
        return isStuck(member) || view.isCutOff(slot, in: ring) ? nil : slot
    }
}
