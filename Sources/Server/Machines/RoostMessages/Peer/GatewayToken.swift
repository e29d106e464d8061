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
    package var next: GatewayToken { GatewayToken(rawValue &+ 1) }

    /// Set in the tokens of a group sequencer. Each of its rounds has a block of 65,536 of them.
    private static let roundBit: UInt64 = 1 << 55
    private static let inRound: UInt64 = 0xFFFF
    private static let partShift: UInt64 = 52
    private static let blindBit: UInt64 = 1 << 51

    /// The part of a shard that gets the answers to a token.
    package enum Part: UInt64 {
        /// Sessions and registers.
        case gateway
        case calls
        case copier
        case comparer
        case obsoleteCopies
        case deletionCheck
        case moves
        /// The copier, for a damaged slot. Other owners read this part too; release 0.7 ignores it.
        case restorer
        case sequencer = 8

        package var asksOtherRegions: Bool {
            self == .gateway || self == .calls || self == .moves || self == .sequencer
        }
    }

    package var part: Part {
        guard rawValue & GatewayToken.roundBit == 0 else { return .sequencer }
        return Part(rawValue: rawValue >> GatewayToken.partShift & 7) ?? .gateway
    }

    /// The first token of a part, given that of the gateway.
    package func first(of part: Part) -> GatewayToken {
        GatewayToken(rawValue | part.rawValue << GatewayToken.partShift)
    }

    /// A token of the copier, marked as that of a damaged owner.
    package func restoring(isBlind: Bool) -> GatewayToken {
        GatewayToken(first(of: .restorer).rawValue | (isBlind ? GatewayToken.blindBit : 0))
    }

    /// Whether the damaged owner cannot name all that it has lost.
    package var isOfBlindOwner: Bool { rawValue & GatewayToken.blindBit != 0 }

    /// The first token of this token's round.
    package var round: GatewayToken { GatewayToken(rawValue & ~GatewayToken.inRound) }

    /// The first token of the round after this one.
    package var nextRound: GatewayToken {
        let number = ((rawValue | GatewayToken.inRound) &+ 1) & (GatewayToken.roundBit - 1)
        return GatewayToken(UInt64(shard) << 56 | GatewayToken.roundBit | number)
    }

    /// The token that the round uses after this one.
    package var nextInRound: GatewayToken { GatewayToken(round.rawValue | next.rawValue & GatewayToken.inRound) }

    /// The first token of a shard.
    package static func first(shard: Int, start: UInt64) -> GatewayToken {
        GatewayToken(UInt64(shard) << 56 | start & 0x0000_FFFF_FFFF_FFFF)
    }

    /// A token that identifies only the shard, not an operation or session.
    package static func shard(_ shard: Int) -> GatewayToken { first(shard: shard, start: 0) }
}
