import RoostCore
import RoostRing

/// Decides whether the cluster has memory for new accounts.
///
/// An account takes memory on its owners, whichever node creates it. So a full member tells the others.
public struct MemoryPressure: Sendable {
    private static let fullPercent: Int = 90
    /// Lower, so that a node near the threshold does not change its state with each measurement.
    private static let relievedPercent: Int = 85
    /// A full node repeats its report. One that has died must not keep sign-up closed.
    private static let reportLifetime = TimeSpan.seconds(10)

    /// The memory that this node used at the last measurement.
    public private(set) var usedBytes: Int = 0
    /// The memory that it may use.
    public private(set) var limitBytes: Int = 0
    /// Whether this node is near its limit.
    public private(set) var isFull: Bool = false
    private var fullUntil: [NodeID: Instant] = [:]

    /// Begins without any full node.
    public init() {}

    /// Notes this node's memory. Returns whether ``isFull`` has changed.
    public mutating func measured(usedBytes: Int, limitBytes: Int) -> Bool {
        (self.usedBytes, self.limitBytes) = (usedBytes, limitBytes)
        let wasFull: Bool = isFull
        isFull = usedBytes >= limitBytes / 100 * (wasFull ? Self.relievedPercent : Self.fullPercent)
        return isFull != wasFull
    }

    /// Notes another node's report. Only a member that stays in the ring gets new accounts, so others do not count.
    public mutating func reported(isFull: Bool, by peer: NodeID, in record: EpochRecord?, now: Instant) {
        fullUntil = fullUntil.filter { $0.key != peer && $0.value > now }
        guard isFull, record?.members.contains(where: { $0.id == peer && $0.standing != .leaving }) == true else {
            return
        }
        fullUntil[peer] = now + Self.reportLifetime
    }

    /// Whether neither this node nor another member is full.
    public func hasRoom(now: Instant) -> Bool {
        !isFull && fullUntil.values.allSatisfy { $0 <= now }
    }
}
