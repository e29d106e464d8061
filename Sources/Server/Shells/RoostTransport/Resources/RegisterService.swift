import RoostRegisters

/// Accounts and groups, stored in registers on the owners of each slot.
public protocol RegisterService: Sendable {
    /// Reads or changes one register, linearizably. It returns within seconds, even when the owners do not answer.
    func perform(_ request: RegisterRequest) async -> RegisterAnswer

    /// Whether the cluster's version lets registers hold the signatures of group changes.
    var storesGroupSignatures: Bool { get async }
}
