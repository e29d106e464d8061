/// A change to a register, as a value that a proposer can apply to whatever it finds, again in each attempt.
///
/// An attempt that seemed to fail may have succeeded, and others may have built upon it. So a change must recognise a
/// value that already contains it and leave it alone. Examples are creating something with its own id, adding a name to
/// a set, or comparing a version. Incrementing a number is not possible, because it could count twice.
public protocol RegisterChange: Equatable, Sendable {
    /// Maximum size of a value that this kind of change writes, in bytes.
    static var valueBytesMax: Int { get }

    /// Decides on the current value; empty if the register was never written.
    func apply(to current: [UInt8]) -> RegisterDecision
}

extension RegisterChange {
    /// The limit for registers in the log.
    public static var valueBytesMax: Int { RegisterState.valueBytesMax }
}

/// The result of applying a change to a value.
public enum RegisterDecision: Equatable, Sendable {
    /// Write this new value of at most ``RegisterChange/valueBytesMax`` bytes.
    case write([UInt8])
    /// Keep the value, but make sure that it is decided.
    case keep
    /// The value does not allow the change. The meaning of `reason` depends on the kind of change.
    case refuse(reason: UInt8)
}
