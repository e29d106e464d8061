import RoostCore

/// Orders the news about one node: higher is newer. The upper half is the boot counter, so that a restarted node
/// overrides all earlier news about it. The lower half counts the suspicions that the node has refuted since its start.
/// After another process has used its identity, a node's incarnation is ahead of its boot counter, to override that
/// process as well.
public struct Incarnation: Comparable, Hashable, Sendable {
    /// The boot counter and the refutation count.
    public let rawValue: UInt64

    /// Creates the incarnation with this number.
    public init(rawValue: UInt64) {
        self.rawValue = rawValue
    }

    /// The first incarnation after a start. Only the lower 32 bits of `boot` are used.
    public init(boot: BootCounter) {
        rawValue = boot.rawValue << 32
    }

    /// The boot counter.
    public var boot: BootCounter { BootCounter(unchecked: rawValue >> 32) }

    /// The next incarnation of the same boot; `nil` when none is left.
    public var next: Incarnation? {
        let next = Incarnation(rawValue: rawValue &+ 1)
        return next.boot == boot ? next : nil
    }

    /// Orders older incarnations first.
    public static func < (left: Incarnation, right: Incarnation) -> Bool {
        left.rawValue < right.rawValue
    }
}
