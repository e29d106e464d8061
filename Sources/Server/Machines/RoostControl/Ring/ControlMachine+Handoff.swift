import OrderedCollections
import RoostCore
import RoostMembership
import RoostRing

/// Coordinating slot moves: reports of copied slots to the voters, and the voters' next steps.
extension ControlMachine {
    /// How often this node repeats its reports of copied slots.
    static let reportInterval = TimeSpan.seconds(1)
    /// How often a voter checks whether the next step is possible.
    static let driveInterval = TimeSpan.milliseconds(100)
    /// How long a step waits for slots that are still being copied, so that it moves many at once.
    static let gatherTimeout = TimeSpan.seconds(1)
    /// How much later each further voter takes a step that the previous one has not taken.
    static let driverStagger = TimeSpan.seconds(3)

    /// The reports that a voter has received about a slot.
    struct MergeReports: Sendable {
        var version: SlotVersion
        var nodes: Set<NodeID> = []
    }

    /// Handles a slot copy that is complete on this node's disk. Reports it to the voters until the slot has moved.
    public mutating func slotMerged(
        _ slot: Slot, version: SlotVersion, now: Instant, into actions: inout [ControlAction]
    ) {
        ownMerged[slot] = version
        report([MergedSlot(slot: slot, version: version)], now: now, into: &actions)
        nextReport = min(nextReport, now + ControlMachine.reportInterval)
    }

    private mutating func report(_ slots: [MergedSlot], now: Instant, into actions: inout [ControlAction]) {
        guard let record, !slots.isEmpty else { return }
        for voter in record.voters { send(.merged(slots), to: voter, now: now, into: &actions) }
    }

    /// Handles a future owner's report that it has all data of these slots.
    mutating func mergeReported(_ slots: [MergedSlot], by peer: NodeID) {
        guard let record else { return }
        for merged in slots where record.version(of: merged.slot) == merged.version {
            var reports = mergeReports[merged.slot] ?? MergeReports(version: merged.version)
            if reports.version != merged.version { reports = MergeReports(version: merged.version) }
            guard reports.nodes.insert(peer).inserted else { continue }
            mergeReports[merged.slot] = reports
            mayAdvance = true
        }
    }

    mutating func tickHandoff(now: Instant, into actions: inout [ControlAction]) {
        guard let record else { return }
        if now >= nextReport {
            nextReport = .distantFuture
            let merged = ownMerged.filter { record.version(of: $0.key) == $0.value }
            ownMerged = merged
            let moving = merged.filter { !record.slots[Int($0.key.index)].next.isEmpty }
            if !moving.isEmpty {
                report(moving.map { MergedSlot(slot: $0.key, version: $0.value) }, now: now, into: &actions)
                nextReport = now + ControlMachine.reportInterval
            }
        }
        if now >= nextDrive { drive(now: now, into: &actions) }
    }

    /// Proposes the next step of a move, if one is possible and it is this node's turn.
    private mutating func drive(now: Instant, into actions: inout [ControlAction]) {
        nextDrive = .distantFuture
        guard let record, !record.isAtRest else { return }
        nextDrive = now + ControlMachine.driveInterval
        guard proposal == nil, undecided == nil, changes.isEmpty, let rank = driverRank(in: record),
            now >= adoptedAt + ControlMachine.driverStagger * UInt64(rank)
        else { return }
        let reports = mergeReports
        func hasMerged(_ slot: Slot, _ node: NodeID) -> Bool { reports[slot]?.nodes.contains(node) ?? false }
        let isGathering = record.slots.enumerated().contains { slot, entry in
            entry.next.contains { !hasMerged(Slot(slot), record.members[Int($0)].id) }
        }
        guard mayAdvance || now >= lastAdvance + ControlMachine.driverStagger else { return }
        guard !isGathering || now >= adoptedAt + ControlMachine.gatherTimeout else { return }
        mayAdvance = false
        lastAdvance = now
        let alive = Set(members.filter { $0.status == .alive }.map(\.description.id))
        // Computed once per record, because it is needed several times a second while a move waits.
        let target = handoffTarget ?? record.target
        handoffTarget = target
        guard let next = record.advanced(toward: target, hasMerged: hasMerged, canReceive: alive.contains) else {
            return
        }
        propose(next, for: .handoff, after: record, now: now, into: &actions)
    }

    /// This node's position among the voters that are alive; `nil` if it has no vote.
    private func driverRank(in record: EpochRecord) -> Int? {
        guard record.voters.contains(local.id) else { return nil }
        let absent = Set(members.filter { $0.status != .alive }.map(\.description.id))
        return record.voters.filter { !absent.contains($0) }.firstIndex(of: local.id)
    }

    /// Starts over with a new ring. Reports about older versions no longer count.
    mutating func beginHandoff(now: Instant) {
        guard let record else { return }
        mergeReports = mergeReports.filter { record.version(of: $0.key) == $0.value.version }
        handoffTarget = nil
        adoptedAt = now
        mayAdvance = true
        nextDrive = record.isAtRest ? .distantFuture : now
        nextReport = now
    }
}
