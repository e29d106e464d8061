/// Accepts each counter of one sender once, in any order within a window (RFC 4303, section 3.4.3).
struct ReplayWindow: Sendable {
    /// A counter that is this far behind the highest one is refused.
    private static let size: UInt64 = 1024

    private var highest: UInt64 = 0
    /// A ring of bits, one for each counter in the window.
    private var seen = [UInt64](repeating: 0, count: Int(size / 64))

    /// Returns whether the counter is new, and remembers it.
    mutating func accept(_ counter: UInt64) -> Bool {
        if counter > highest {
            for distance in 0..<min(counter - highest, ReplayWindow.size) {
                let (word, bit) = ReplayWindow.place(of: counter - distance)
                seen[word] &= ~bit
            }
            highest = counter
        }
        let (word, bit) = ReplayWindow.place(of: counter)
        guard highest - counter < ReplayWindow.size, seen[word] & bit == 0 else { return false }
        seen[word] |= bit
        return true
    }

    private static func place(of counter: UInt64) -> (word: Int, bit: UInt64) {
        (Int(counter % size / 64), 1 << (counter % 64))
    }
}
