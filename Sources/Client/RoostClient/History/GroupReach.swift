import GRDB
import RoostCore

/// The numbers of a group that all members have, by the latest `groupReceipt`. A position alone would also cover the
/// messages that a member has lost.
struct GroupReach: Codable, Equatable {
    private var runs: [ClosedRange<Int64>] = []

    init(_ progress: GroupProgress) {
        var below: Int64 = 0
        for step in progress.delivered.reversed() {
            let upTo = Int64(remote: step.upTo)
            if step.members >= progress.members, below < upTo { runs.append(below + 1...upTo) }
            below = upTo
        }
    }

    var lowest: Int64? { runs.first?.lowerBound }

    /// Its name among the history's settings.
    static func name(of group: String) -> String { "reach \(group)" }

    /// Writes only a change. Without a hole, the stored position says the same, so nothing is kept.
    func save(of group: String, in history: History) throws {
        let sql: String = "SELECT max(deliveredUpTo, readUpTo) FROM receipt WHERE conversation = ? AND origin = ?"
        let position: Int64 = try history.numbers(sql, [group, History.groupOrigin]).first ?? 0
        let whole: Int64 = runs.reduce(0) { $1.lowerBound - 1 == $0 ? $1.upperBound : $0 }
        let kept: GroupReach? = whole >= max(position, runs.last?.upperBound ?? 0) ? nil : self
        let name: String = GroupReach.name(of: group)
        if try history.value(GroupReach.self, named: name) != kept { try history.setValue(kept, named: name) }
    }

    /// This account has left the group. The position goes too, or it would cover the holes.
    static func forget(_ group: String, in history: History) throws {
        try history.setValue(nil, named: name(of: group))
        try history.run("DELETE FROM receipt WHERE conversation = ? AND origin = ?", [group, History.groupOrigin])
    }

    func contains(_ number: Int64) -> Bool { runs.contains { $0.contains(number) } }
}
