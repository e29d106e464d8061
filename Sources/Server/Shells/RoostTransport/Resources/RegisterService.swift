import RoostCore
import RoostRegisters

/// Accounts and groups, stored in registers on the owners of each slot.
public protocol RegisterService: Sendable {
    /// Reads or changes one register, linearizably. It returns within seconds, even when the owners do not answer.
    func perform(_ request: RegisterRequest) async -> RegisterAnswer

    /// Whether the cluster's version lets registers hold the signatures of group changes.
    var storesGroupSignatures: Bool { get async }

    /// When the cluster was restored from a backup; `nil` if it was not.
    var restoredAt: WallTime? { get async }
}

extension RegisterService {
    /// Registers without a ring are never restored.
    public var restoredAt: WallTime? { nil }
}
