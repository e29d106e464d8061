import RoostConsensus
import RoostCore

/// A change to a group's sequence, as a value that can be sent and retried.
public enum GroupOrderChange: RegisterChange, Equatable, Sendable {
    /// Assign numbers to these items, provided that the generation has not changed.
    case assign([GroupOrder.Item], generation: UInt64)
    /// Remove finished numbers from the window.
    case finish(upTo: StreamNumber)

    /// Why a change is refused. The raw value goes through the register.
    public enum Refusal: UInt8, Error, Equatable, Sendable, CaseIterable {
        /// The generation has changed: items read before may be finished by now.
        case moved = 1
        /// The stored order could not be read.
        case unreadable = 2
    }

    /// Decides on the stored sequence; empty bytes mean that of a new group.
    public func apply(to current: [UInt8]) -> RegisterDecision {
        guard var order = GroupOrder(stored: current) else { return .refuse(reason: Refusal.unreadable.rawValue) }
        let before = order
        switch self {
        case .assign(let items, let generation):
            // An earlier attempt of the same change has succeeded.
            if items.allSatisfy(order.holds) { return .keep }
            guard order.generation == generation else { return .refuse(reason: Refusal.moved.rawValue) }
            order.assign(items)
        case .finish(let number):
            order.finish(upTo: number)
        }
        return order == before ? .keep : .write(order.encode())
    }
}
