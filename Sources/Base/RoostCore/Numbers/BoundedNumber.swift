/// A number that decoders accept only up to a limit far below 2^64. Its arithmetic never traps.
public protocol BoundedNumber: TypedNumber {}

extension BoundedNumber {
    /// Creates the valid number that is closest to `value`.
    @inlinable
    public init(clamping value: some BinaryInteger) {
        self.init(unchecked: min(UInt64(clamping: value), Self.highest.rawValue))
    }
}
