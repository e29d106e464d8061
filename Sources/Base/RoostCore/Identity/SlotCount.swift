/// The number of slots of a ring: a power of two, fixed when the cluster is created.
///
/// The loads of any two members differ by at most one slot copy, so more slots mean a more even load: the largest share
/// is at most `1 + members / (3 × slots)` times the mean. The ring record grows with the slots, by about 6.5 bytes
/// each.
public struct SlotCount: Hashable, Sendable, CustomStringConvertible {
    /// The number of bits in a slot's index.
    private let bits: UInt8

    private static let bitsRange: ClosedRange<UInt8> = 3...16

    /// The minimum number of slots.
    public static let least = SlotCount(bits: bitsRange.lowerBound)
    /// The maximum number of slots: enough for a thousand members.
    public static let most = SlotCount(bits: bitsRange.upperBound)
    /// The default: up to a hundred members, the largest share is within 1 % of the mean.
    public static let standard = SlotCount(bits: 12)

    private init(bits: UInt8) {
        self.bits = bits
    }

    /// Creates a count from a power of two between ``least`` and ``most``; `nil` for any other number.
    public init?(_ count: Int) {
        guard count > 0, count.nonzeroBitCount == 1,
            SlotCount.bitsRange.contains(UInt8(count.trailingZeroBitCount))
        else { return nil }
        bits = UInt8(count.trailingZeroBitCount)
    }

    /// The number of slots.
    public var value: Int { 1 << Int(bits) }

    /// All slots, ascending.
    public var slots: some RandomAccessCollection<Slot> { (0..<value).lazy.map { Slot($0) } }

    /// The slot of a key: the top bits of SHA-256 of its UTF-8 bytes.
    public func slot(of key: String) -> Slot {
        slot(ofHash: SHA256.hash64(of: key))
    }

    /// The slot of an address: that of its ``Address/placeText``.
    public func slot(of address: Address) -> Slot {
        slot(ofHash: address.placeHash)
    }

    private func slot(ofHash hash: UInt64) -> Slot {
        Slot(Int(hash >> (64 - UInt64(bits))))
    }

    /// The count in decimal.
    public var description: String {
        String(value)
    }
}
