import RoostCore

/// Identifies an operation or session of a gateway. The top eight bits are its shard.
@frozen
public struct GatewayToken: OpaqueID {
    /// The plain number.
    public let rawValue: UInt64

    /// Wraps a number that needs no check.
    @inlinable public init(unchecked rawValue: UInt64) { self.rawValue = rawValue }

    /// The shard that a token belongs to.
    @inlinable public var shard: Int { Int(rawValue >> 56) }

    /// The token that the shard uses after this one.
    var next: GatewayToken { GatewayToken(rawValue &+ 1) }

    /// The first token of a shard.
    static func first(shard: Int, start: UInt64) -> GatewayToken {
        GatewayToken(UInt64(shard) << 56 | start & 0x0000_FFFF_FFFF_FFFF)
    }

    /// A token that identifies only the shard, not an operation or session.
    static func shard(_ shard: Int) -> GatewayToken { first(shard: shard, start: 0) }
}
