import RoostCore
import RoostServerCore

/// Damaged segments, each with the slots that lost data in it. A segment can be deleted once all of these slots are
/// restored.
public struct DamageIndex: Equatable, Sendable {
    /// The slots with lost data that is not restored yet, by segment.
    private var missing: [UInt32: Set<Slot>] = [:]

    /// Starts without damage.
    public init() {}

    /// Records damage. Pass everything that is known of a segment at once: a segment counts as harmless if no slot in
    /// the call has lost data there.
    /// - Parameters:
    ///   - corruptions: the unreadable parts.
    ///   - all: every slot that exists.
    /// - Returns: the slots that lost data, with the locations, and the segments where no data was lost, which can be
    ///   deleted at once. Both in ascending order.
    public mutating func damaged(
        _ corruptions: [LogCorruption], of all: [Slot]
    ) -> (slots: [SlotDamage], whole: [UInt32]) {
        var parts: [Slot: [DamagedBytes]] = [:]
        var withLostHeads: Set<Slot> = []
        for corruption in corruptions {
            let lost: [Slot] =
                switch corruption.slots {
                case .these(let slots): slots
                case .all: all
                }
            let bytes = DamagedBytes(
                segment: corruption.segment, from: UInt32(clamping: corruption.range.lowerBound),
                upTo: UInt32(clamping: corruption.range.upperBound))
            for slot in lost { parts[slot, default: []].append(bytes) }
            if corruption.hasLostHeads { withLostHeads.formUnion(lost) }
            missing[corruption.segment, default: []].formUnion(lost)
        }
        let slots = parts.keys.sorted().map {
            SlotDamage(slot: $0, parts: parts[$0] ?? [], hasLostHeads: withLostHeads.contains($0))
        }
        return (slots, takeWhole())
    }

    /// A slot is complete again, or this node no longer owns it.
    /// - Returns: the segments that can be deleted now, in ascending order.
    public mutating func restored(_ slot: Slot) -> [UInt32] {
        for segment in missing.keys { missing[segment]?.remove(slot) }
        return takeWhole()
    }

    private mutating func takeWhole() -> [UInt32] {
        let whole = missing.filter { $0.value.isEmpty }.keys.sorted()
        for segment in whole { missing.removeValue(forKey: segment) }
        return whole
    }
}
