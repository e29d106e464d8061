import RoostCore
import RoostRegisters

extension RegisterService {
    /// The progress of a group's message order; `nil` when its owners cannot be reached, or their data cannot be read.
    public func order(of group: Address) async -> GroupOrder? {
        guard case .value(let value) = await perform(.read(group.part(.order))) else { return nil }
        return GroupOrder(stored: value)
    }

    /// Takes names out of a group's backlog, so that their next holders do not get it.
    func dropBacklog(of group: Address, for members: Set<Address>) async throws {
        _ = try await update(group.part(.backlog)) { stored in
            var backlog = try GroupBacklog(decoding: stored)
            backlog.settle(members)
            return backlog.encode()
        }
    }
}
