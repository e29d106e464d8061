import RoostCore

/// All that one node has found lost for one cause, until an operator accepts it. It is stored and sent as JSON, so
/// fields are only added, as optionals.
package struct Loss: Codable, Equatable, Sendable {
    /// What a cause can take.
    package enum Reach: Sendable {
        /// Something that this region's registers have had.
        case registers
        /// Other data that this region's backups may have.
        case otherData
        /// Only the data of other regions.
        case otherRegions
    }

    /// The cause for a backup that cannot tell whether the cluster is behind its target. It only keeps the backups.
    package static let uncheckedBackup: String = "uncheckedBackup"
    /// What stays of a loss of owners once its names are free: changes may be undone. It only keeps the backups.
    package static let uncheckedChanges: String = "uncheckedChanges"
    /// The cause of a loss whose own record is gone.
    package static let lostRecord: String = "lostRecord"
    /// The cause for accounts that went with a region. It undoes nothing in the region that records it.
    package static let lostRegion: String = "lostRegion"
    /// The cause of the loss that holds all free names while a link or an unlink looks for those accounts.
    package static let uncheckedRegion: String = "uncheckedRegion"

    private static let segmentsMax: Int = 1000

    /// Random, and the same for all revisions.
    package let key: String
    /// Raised by the finder whenever it adds something.
    package private(set) var revision: UInt32 = 0
    /// The key and the revision, so that nobody accepts more than they have seen.
    package private(set) var id: String
    package let cause: String
    /// The name of the finder.
    package let node: String
    package let nodeID: String
    package let foundAtMs: WallTime
    package private(set) var lastFoundAtMs: WallTime
    package private(set) var acceptedAtMs: WallTime?
    /// The amounts in words, without names.
    package private(set) var summary: String
    /// Empty once it is accepted, because names must not outlive their accounts.
    package private(set) var lost = LostData()
    /// The finder's damaged segments. They tell further damage from a repeated report, even if both list the same.
    private var segments: [UInt32]?

    package init(key: String, cause: String, node: String, nodeID: String, at time: WallTime) {
        (self.key, self.cause, self.node, self.nodeID) = (key, cause, node, nodeID)
        (id, foundAtMs, lastFoundAtMs, summary) = ("\(key)-0", time, time, LostData().summary)
        lost.holdsAllNames = cause == Self.lostRecord
    }

    /// Whether a cause leaves it open that nothing is lost.
    static func isDoubt(_ cause: String?) -> Bool { cause == uncheckedBackup || cause == uncheckedChanges }

    package var isOpen: Bool { acceptedAtMs == nil }

    /// Like `n1 has lost 2 files`.
    package var sentence: String { "\(node) \(Self.isDoubt(cause) ? "may have" : "has") lost \(summary)" }

    package var reach: Reach {
        switch cause {
        case Self.lostRegion, Self.uncheckedRegion: .otherRegions
        case "damagedFile", "incompleteBackup", Self.uncheckedBackup, Self.uncheckedChanges: .otherData
        default: .registers
        }
    }

    /// Whether a decision that was made in this region may be gone.
    package var mayUndoChanges: Bool { cause != Self.lostRegion && lost.mayUndoChanges }

    /// The higher one wins. So what the finder adds while another node accepts the loss opens it again.
    var version: UInt64 { 2 * UInt64(revision) + (isOpen ? 0 : 1) }

    /// A start may report the `damaged` segments again. `nil` stands for a change of the ring, which is reported once.
    package mutating func add(_ report: LostData, from damaged: Set<UInt32>? = [], at time: WallTime) {
        let before: Loss = self
        lost.add(report)
        if let damaged {
            let all: [UInt32] = (segments ?? []) + damaged.subtracting(segments ?? []).sorted()
            if !all.isEmpty { segments = Array(all.prefix(Self.segmentsMax)) }
        }
        guard damaged == nil || self != before else { return }
        revision = min(revision, .max - 1) + 1
        (id, lastFoundAtMs, summary) = ("\(key)-\(revision)", time, lost.summary)
    }

    package mutating func accept(at time: WallTime) {
        (acceptedAtMs, lost, segments) = (time, LostData(), nil)
    }
}
