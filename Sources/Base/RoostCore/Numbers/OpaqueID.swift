/// A number that only identifies something. Any 64 bits are valid, so it has no arithmetic.
public protocol OpaqueID: TypedNumber {}

extension OpaqueID {
    /// All bits set.
    @inlinable public static var highest: Self { Self(unchecked: .max) }

    /// Creates the id with these bits.
    @inlinable
    public init(_ rawValue: UInt64) { self.init(unchecked: rawValue) }
}

/// Formats an id as sixteen lower-case hexadecimal digits.
public func hexadecimal(_ id: some OpaqueID) -> String { hexadecimal(id.rawValue) }
