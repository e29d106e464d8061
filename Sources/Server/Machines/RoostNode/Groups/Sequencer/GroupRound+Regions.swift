import RoostCore
import RoostMessages

/// A round with members in other regions.
extension GroupRound {
    /// Sends the portion to the members' homes. `slotOf` returns `nil` for a member whose region is cut off.
    mutating func route(by slotOf: (Address) -> Slot?, now: Instant, into actions: inout [Action]) {
        guard step == .fanningOut else { return }
        delivery.sought = []
        var fanOuts: [GroupFanOut] = exchange(&delivery.fanOuts, with: [])
        for index in fanOuts.indices {
            let token: GatewayToken = newToken()
            fanOuts[index].route(in: ring, token: token) { member in
                guard !delivery.vanished.contains(member), !progress.passedOver.contains(member) else { return nil }
                let slot: Slot? = slotOf(member)
                if slot == nil { progress.passedOver.insert(member) }
                return slot
            }
        }
        delivery.fanOuts = fanOuts
        sendRouted(into: &actions)
        continueWhenStored(now: now, into: &actions)
    }

    /// Handles an owner's `elsewhere`. Returns whether it is about the portion that is on its way.
    mutating func refused(_ member: Address, token: GatewayToken) -> Bool {
        guard step == .fanningOut, delivery.fanOuts.contains(where: { $0.token == token }) else { return false }
        delivery.sought.insert(member)
        return true
    }

    /// Sends again when the last home is found, so that the bodies cross to each region once.
    mutating func found(_ member: Address, exists: Bool, into actions: inout [Action]) {
        if !exists { delivery.vanished.insert(member) }
        if delivery.sought.remove(member) != nil, delivery.sought.isEmpty { actions.append(.route) }
    }
}
