import RoostRegisters

/// Small values that all nodes of a cluster share.
public protocol ClusterValues: Sendable {
    /// Changes a value atomically and returns the result. `change` gets no bytes at first, and may run several times.
    func update(_ kind: StoredKind, _ change: @Sendable ([UInt8]) throws -> [UInt8]) async throws -> [UInt8]
}
