import RoostCore
import RoostMailbox
import RoostServerCore

/// Repaired damage: parts of the log that are unreadable, but whose data was copied from other owners. This is
/// remembered for as long as the damaged segment exists. Otherwise a restart would find the damage again, and two
/// owners in this state could not repair each other.
package struct RepairedDamage: Sendable {
    private struct RepairedParts: Sendable {
        var parts: Set<DamagedBytes> = []
        /// The segment of the latest record. Each record names all parts.
        var segment: UInt32?
    }

    private var repairs: [Slot: RepairedParts] = [:]
    /// The damage reported before the first ring.
    private var reportedAtStart: Set<DamagedBytes> = []
    /// Slots whose damage was fully repaired before the last restart.
    private var restoredAtStart: [Slot] = []

    package init() {}

    /// Whether an unreadable part has been repaired.
    func isRepaired(_ part: DamagedBytes, of slot: Slot) -> Bool { repairs[slot]?.parts.contains(part) == true }

    /// A slot's repaired parts that a restart would find damaged again, in order.
    package func parts(of slot: Slot, and further: [DamagedBytes] = []) -> [DamagedBytes] {
        (repairs[slot]?.parts ?? []).union(further).sorted { ($0.segment, $0.from) < ($1.segment, $1.from) }
    }

    /// Whether a slot's latest record is in this segment.
    func isLive(_ slot: Slot, in segment: UInt32) -> Bool { repairs[slot]?.segment == segment }

    /// Notes that the slot's data from these parts has been restored.
    package mutating func noteRepaired(_ parts: [DamagedBytes], of slot: Slot) {
        repairs[slot, default: RepairedParts()].parts.formUnion(parts)
    }

    /// Notes the location of a record that lists repaired parts. It includes the parts of the previous record, which
    /// becomes dead. The new one is dead itself if all of its parts are gone by now.
    package mutating func setLocation(
        _ parts: [DamagedBytes], of slot: Slot, at location: LogLocation, freed: inout FreedSpace
    ) {
        let isNeeded = parts.contains { isRepaired($0, of: slot) }
        let dead = isNeeded ? repairs[slot]?.segment : location.segment
        freed.add(segment: dead, bytes: PendingMessage.headBytesEstimate)
        if isNeeded { repairs[slot]?.segment = location.segment }
    }

    /// Forgets the damage in a segment that is about to be deleted.
    package mutating func forgetDamage(in segment: UInt32, freed: inout FreedSpace) {
        forgetDamage(freed: &freed) { $0.segment == segment }
    }

    /// Notes damage that the start has found.
    package mutating func noteAtStart(_ parts: [DamagedBytes], of slot: Slot) {
        reportedAtStart.formUnion(parts)
        if parts.allSatisfy({ isRepaired($0, of: slot) }) { restoredAtStart.append(slot) }
    }

    /// Call it when all existing damage has been reported. Whatever was not reported is gone, even if the log remembers
    /// its repair. Returns the slots whose reported damage was repaired.
    package mutating func endStart(freed: inout FreedSpace) -> [Slot] {
        let reported: Set<DamagedBytes> = exchange(&reportedAtStart, with: [])
        forgetDamage(freed: &freed) { !reported.contains($0) }
        return exchange(&restoredAtStart, with: [])
    }

    private mutating func forgetDamage(freed: inout FreedSpace, where isGone: (DamagedBytes) -> Bool) {
        for slot in repairs.keys.sorted() {
            guard let repaired = repairs[slot], repaired.parts.contains(where: isGone) else { continue }
            repairs[slot]?.parts = repaired.parts.filter { !isGone($0) }
            guard repairs[slot]?.parts.isEmpty == true else { continue }
            freed.add(segment: repaired.segment, bytes: PendingMessage.headBytesEstimate)
            repairs[slot] = nil
        }
    }
}
