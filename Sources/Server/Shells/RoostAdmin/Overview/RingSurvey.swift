import RoostControl
import RoostCore
import RoostOverview
import RoostRing

/// What the overview derives from a ring. That takes a pass over all slots for each member, so it is kept.
struct RingSurvey {
    let figures: RingFigures
    let down: [NodeID]
    private(set) var safety: [NodeID: SafeToStopAnswer] = [:]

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
            safety[member.id] = SafeToStopAnswer(
                node: member.name, StopSafety(of: member.id, in: table, dead: dead.map(\.id)),
                dead: dead.map(\.name).sorted(), members: record.members.count)
        }
    }
}
