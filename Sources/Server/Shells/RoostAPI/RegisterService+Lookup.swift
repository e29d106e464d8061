import RoostCore
import RoostRegisters

extension RegisterService {
    /// Reads the register before it writes. A change that is refused, or was already made, leaves nothing behind and
    /// costs the owners no sync.
    ///
    /// Of several conflicting changes at once, one is made. The others may not learn the result from their own round,
    /// so they read the register again.
    public func carryOut(_ request: RegisterRequest) async -> RegisterAnswer {
        guard case .change(let address, let change) = request else { return await perform(request) }
        // A new group has a random address. The read would need all regions, only to find nothing.
        if case .group(.create) = change, !otherRegions.isEmpty { return await perform(request) }
        let start = ContinuousClock.now
        var isInDoubt = false
        while true {
            let found = await perform(.read(address))
            guard case .value(let value) = found else { return isInDoubt ? .outcomeUnknown : found }
            if let answer = change.answer(withoutWriting: value) { return answer }
            let answer = await perform(request)
            guard answer == .outcomeUnknown, .now - start < .seconds(5) else { return answer }
            isInDoubt = true
        }
    }
}
