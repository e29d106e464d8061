import RoostCore
import RoostMailbox
import RoostServerCore

/// Damaged parts of the log whose data has since been copied from other owners, and the record that says so.
struct RepairedParts: Equatable, Sendable {
    var parts: Set<DamagedBytes> = []
    /// The segment of the latest record. Each record names all parts.
    var segment: UInt32?
}

/// Repaired damage: parts of the log that are unreadable, but whose data was copied from other owners. This is
/// remembered for as long as the damaged segment exists. Otherwise a restart would find the damage again, and two
/// owners in this state could not repair each other.
extension ReplicaMachine {
    /// Whether an unreadable part has been repaired.
    func isRepaired(_ part: DamagedBytes, of slot: Slot) -> Bool { repairs[slot]?.parts.contains(part) == true }

    /// A slot's repaired parts that a restart would find damaged again, in order.
    func repairedParts(of slot: Slot) -> [DamagedBytes] {
        (repairs[slot]?.parts ?? []).sorted { ($0.segment, $0.from) < ($1.segment, $1.from) }
    }

    /// Notes that the slot's data from these parts has been restored.
    mutating func noteRepaired(_ parts: [DamagedBytes], of slot: Slot) {
        repairs[slot, default: RepairedParts()].parts.formUnion(parts)
    }

    /// Notes the location of a record that lists repaired parts. It includes the parts of the previous record, which
    /// becomes dead. The new one is dead itself if all of its parts are gone by now.
    mutating func setLocation(_ parts: [DamagedBytes], of slot: Slot, at location: LogLocation) {
        let isNeeded = parts.contains { isRepaired($0, of: slot) }
        let dead = isNeeded ? repairs[slot]?.segment : location.segment
        freed.add(segment: dead, bytes: PendingMessage.headBytesEstimate)
        if isNeeded { repairs[slot]?.segment = location.segment }
    }

    /// Forgets the damage in a segment that is about to be deleted.
    mutating func forgetDamage(in segment: UInt32) {
        forgetDamage { $0.segment == segment }
    }

    /// Called when all existing damage has been reported. Whatever was not reported is gone, even if the log remembers
    /// its repair.
    mutating func forgetObsoleteDamage() {
        let reported = damageReportedAtStart
        forgetDamage { !reported.contains($0) }
        damageReportedAtStart = []
    }

    private mutating func forgetDamage(where isGone: (DamagedBytes) -> Bool) {
        for slot in repairs.keys.sorted() {
            guard let repaired = repairs[slot], repaired.parts.contains(where: isGone) else { continue }
            repairs[slot]?.parts = repaired.parts.filter { !isGone($0) }
            guard repairs[slot]?.parts.isEmpty == true else { continue }
            freed.add(segment: repaired.segment, bytes: PendingMessage.headBytesEstimate)
            repairs[slot] = nil
        }
    }
}
