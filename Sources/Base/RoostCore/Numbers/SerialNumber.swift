/// A bounded number that counts up in steps of one.
///
/// Steps down stop at 0. Steps up can pass the highest value, so that `number.next` always differs from `number` and
/// loops end. Code that assigns new numbers must stop at the highest.
public protocol SerialNumber: BoundedNumber, Strideable where Stride == Int {}

extension SerialNumber {
    /// The number after this one.
    @inlinable public var next: Self { Self(unchecked: rawValue &+ 1) }

    /// The number before this one; 0 for 0.
    @inlinable public var previous: Self { Self(unchecked: rawValue == 0 ? 0 : rawValue &- 1) }

    /// The number `count` steps later, or earlier if `count` is negative.
    @inlinable
    public func advanced(by count: Int) -> Self {
        let (sum, overflow) = Int64(truncatingIfNeeded: rawValue).addingReportingOverflow(Int64(count))
        return Self(unchecked: UInt64(clamping: overflow ? .max : sum))
    }

    /// The steps from this number to `other`; negative if `other` is lower.
    @inlinable
    public func distance(to other: Self) -> Int { Int(truncatingIfNeeded: other.rawValue &- rawValue) }

    /// How many numbers follow `earlier`, up to and including this one; 0 if `earlier` is not lower.
    @inlinable
    public func count(after earlier: Self) -> UInt64 { self > earlier ? rawValue &- earlier.rawValue : 0 }

    /// Compares the plain numbers. Repeated here because `Strideable` has a default too.
    @inlinable
    public static func == (left: Self, right: Self) -> Bool { left.rawValue == right.rawValue }

    /// Sorts by the plain numbers. Repeated here because `Strideable` has a default too.
    @inlinable
    public static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}
