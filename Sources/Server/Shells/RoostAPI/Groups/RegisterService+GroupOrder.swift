import RoostCore
import RoostRegisters

extension RegisterService {
    /// The progress of a group's message order; `nil` when its owners cannot be reached, or their data cannot be read.
    public func order(of group: Address) async -> GroupOrder? {
        guard case .value(let value) = await perform(.read(group.part(.order))) else { return nil }
        return GroupOrder(stored: value)
    }
}
