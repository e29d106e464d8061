/// The number that two people compare to be sure of each other's identity. It is the same for both.
public struct SafetyNumber: Hashable, Sendable, CustomStringConvertible {
    /// 12 groups of 5 digits.
    public let description: String

    /// The number of two identities, in either order.
    public init(_ identity: [UInt8], _ other: [UInt8]) {
        let isInOrder = !other.lexicographicallyPrecedes(identity)
        let (first, second) = isInOrder ? (identity, other) : (other, identity)
        let digest = Primitives.longHash([UInt8](joining: .text("Roost 1 safety number"), first, second))
        let groups = stride(from: 0, to: 60, by: 5).map { start in
            let number = digest[start..<start + 5].reduce(0) { $0 << 8 | UInt64($1) } % 100_000
            return String(String(number + 100_000).dropFirst())
        }
        description = groups.joined(separator: " ")
    }
}
