import RoostControl
import RoostCore
import RoostOverview
import RoostRing

/// What the overview derives from a ring. That takes a pass over all slots for each member, so it is kept.
struct RingSurvey {
    let figures: RingFigures
    let down: [NodeID]
    private(set) var safety: [NodeID: (isSafe: Bool, reason: String)] = [:]

    init(_ record: EpochRecord, down: [NodeID]) {
        let slots: [RingFigures.Arc] = record.slots.map { entry in
            RingFigures.Arc(owners: entry.owners.map { Int($0) }, next: entry.next.map { Int($0) })
        }
        var figures = RingFigures(
            epoch: record.number, version: Int(record.clusterVersion), members: record.members.map(\.name), slots: slots
        )
        if !record.isAtRest {
            figures.move = RingFigures.Move(
                planned: Int(record.handoff.planned), left: record.movesLeft, isPaused: record.handoff.isPaused,
                bytesPerSecondMax: record.handoff.bytesPerSecondMax)
        }
        (self.figures, self.down) = (figures, down)
        let table = RingTable(record)
        for member in record.members {
            let dead: [Member] = record.members.filter { $0.id != member.id && down.contains($0.id) }
            let stop = StopSafety(of: member.id, in: table, dead: dead.map(\.id))
            safety[member.id] = (stop.isSafe, Self.reason(stop, dead: dead, members: record.members.count))
        }
    }

    private static func reason(_ safety: StopSafety, dead: [Member], members: Int) -> String {
        guard safety.slots > 0 else { return "it owns no slot" }
        let away: String = dead.isEmpty ? "" : " (\(dead.map(\.name).sorted().joined(separator: ", ")) already down)"
        if safety.isSafe { return "each of its \(safety.slots) slots keeps a majority\(away)" }
        guard safety.slotsLost > 0 else {
            return "\(safety.slotsLostAlready) of its \(safety.slots) slots already have no majority\(away)"
        }
        let loss: String = "\(safety.slotsLost) of its \(safety.slots) slots would lose their majority\(away)"
        guard members < Owners.countMax else { return loss }
        return """
            \(loss). With fewer than three members, waiting does not help. Restart it at a quiet time: no message is \
            lost, and clients reconnect by themselves
            """
    }
}
