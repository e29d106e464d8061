import RoostConsensus
import RoostCore

/// A change of a handle's holder, provided that the holder is still the expected one.
public struct HandleChange: RegisterChange, Equatable, Sendable {
    /// The expected current holder, as read before; `nil` for none.
    public let expected: HandleHolder?
    /// The new holder; `nil` for none.
    public let holder: HandleHolder?

    /// Makes a change.
    public init(from expected: HandleHolder?, to holder: HandleHolder?) {
        self.expected = expected
        self.holder = holder
    }

    /// The only reason for a refusal: the holder is a different one.
    public static let isAnothers: UInt8 = 1

    /// Decides on the stored holder; empty bytes mean that there is none.
    public func apply(to current: [UInt8]) -> RegisterDecision {
        let value = holder?.encode() ?? []
        if current == value { return .keep }
        return current == expected?.encode() ?? [] ? .write(value) : .refuse(reason: HandleChange.isAnothers)
    }
}
