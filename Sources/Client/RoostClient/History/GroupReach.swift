import RoostCore

/// The numbers of a group that all members have, by the latest `groupReceipt`. A position alone would also cover the
/// messages that a member has lost.
struct GroupReach: Codable {
    private var runs: [ClosedRange<Int64>] = []

    init(_ progress: GroupProgress) {
        var below: Int64 = 0
        for step in progress.delivered.reversed() {
            let upTo = Int64(remote: step.upTo)
            if step.members >= progress.members, below < upTo { runs.append(below + 1...upTo) }
            below = upTo
        }
    }

    /// Its name among the history's settings.
    static func name(of group: String) -> String { "reach \(group)" }

    func contains(_ number: Int64) -> Bool { runs.contains { $0.contains(number) } }
}
