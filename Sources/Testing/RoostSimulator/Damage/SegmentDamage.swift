import RoostCore
import RoostLog

/// What is unreadable in a segment, and how much of that its node knows.
struct SegmentDamage: Sendable {
    /// The truth: bytes that belong to no valid block.
    private(set) var unreadable: [Range<Int>] = []
    private var reported: [Range<Int>] = []
    /// Reported damage whose slots are not restored yet. The segment stays until then.
    private(set) var isUnderRepair: Bool = false
    /// A start could not replay some records, so their number is unknown.
    private(set) var hasLostHeads: Bool = false

    /// The unreadable parts that the running process has not met.
    var unnoticed: [Range<Int>] { unreadable.filter { !isReported($0) } }

    func spares(_ offset: Int) -> Bool { !unreadable.contains { $0.contains(offset) } }

    /// Takes the result of a scan as the truth.
    mutating func update(_ corruptions: [LogCorruption]) { unreadable = corruptions.map(\.range) }

    /// A new process knows nothing of earlier reports.
    mutating func restart() { (reported, isUnderRepair) = ([], false) }

    /// Returns the parts that the process did not know.
    mutating func report(_ corruptions: [LogCorruption]) -> [LogCorruption] {
        let new: [LogCorruption] = corruptions.filter { !isReported($0.range) }
        reported += new.map(\.range)
        isUnderRepair = isUnderRepair || !new.isEmpty
        hasLostHeads = hasLostHeads || new.contains(where: \.hasLostHeads)
        return new
    }

    mutating func repaired() { isUnderRepair = false }

    private func isReported(_ range: Range<Int>) -> Bool {
        reported.contains { $0.lowerBound <= range.lowerBound && range.upperBound <= $0.upperBound }
    }
}
