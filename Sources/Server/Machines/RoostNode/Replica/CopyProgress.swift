import RoostCore
import RoostMessages
import RoostServerCore

/// How far the log is with the data that a replica has copied from other owners or from a backup.
package struct CopyProgress: Sendable {
    /// How the log answered the records of a merge.
    package enum MergeResult: Equatable, Sendable {
        /// All copied data is on disk, and the merge is complete.
        case merged(Slot, version: SlotVersion)
        /// The log refused some of the data.
        case refused(Slot)
        /// All data copied so far is on disk.
        case copied(Slot)
    }

    /// A part of a restore that is confirmed when the log has all copies of its slot.
    package struct RestoreCall: Equatable, Sendable {
        let gateway: NodeID
        let token: GatewayToken
        let version: SlotVersion

        package init(gateway: NodeID, token: GatewayToken, version: SlotVersion) {
            (self.gateway, self.token, self.version) = (gateway, token, version)
        }
    }

    /// For each slot. A call beyond the limit comes again.
    private static let callsMax: Int = 64

    /// The number of unanswered appends of copied data, by slot.
    private var copying: [Slot: Int] = [:]
    private var restoreCalls: [Slot: [RestoreCall]] = [:]
    /// Results of merges, for the part that drives them.
    private var finishedMerges: [MergeResult] = []
    /// The version at which each slot was last merged, according to the log. A restart need not copy it again.
    private var mergedVersions: [Slot: SlotVersion] = [:]

    package init() {}

    // MARK: Appends

    func isLogging(_ slot: Slot) -> Bool { copying[slot] != nil }

    /// Whether a copy must wait for the disk. Otherwise it could fill the log's queue, and messages would be refused.
    func isAheadOfLog(_ slot: Slot) -> Bool { copying[slot] ?? 0 >= 8 }

    package mutating func beginAppend(of slot: Slot) { copying[slot, default: 0] += 1 }

    /// Counts the log's answer. Unless the append is complete, the slot must be copied again.
    package mutating func endAppend(of slot: Slot, isComplete: Bool) {
        let left: Int = (copying[slot] ?? 0) - 1
        copying[slot] = left > 0 ? left : nil
        if !isComplete {
            restoreCalls[slot] = nil
            finishedMerges.append(.refused(slot))
        } else if left <= 0 {
            finishedMerges.append(.copied(slot))
        }
    }

    // MARK: Merges

    /// Notes the log's answer to the record that ends a merge.
    mutating func endMerge(_ result: MergeResult) { finishedMerges.append(result) }

    /// Removes and returns the log's answers to merges; `nil` if there are none.
    package mutating func takeResults() -> [MergeResult]? {
        finishedMerges.isEmpty ? nil : exchange(&finishedMerges, with: [])
    }

    /// The slots of the complete merges whose results have not been taken yet.
    func justMergedSlots() -> [Slot] {
        finishedMerges.compactMap { if case .merged(let slot, _) = $0 { slot } else { nil } }
    }

    func isMerged(_ slot: Slot, at version: SlotVersion) -> Bool { mergedVersions[slot] == version }

    mutating func setMerged(_ slot: Slot, at version: SlotVersion?) { mergedVersions[slot] = version }

    // MARK: Restores

    /// Whether a call is new, and there is room for it.
    package func hasRoom(for call: RestoreCall, of slot: Slot) -> Bool {
        restoreCalls[slot].map { !$0.contains(call) && $0.count < CopyProgress.callsMax } ?? true
    }

    package mutating func add(_ call: RestoreCall, of slot: Slot) { restoreCalls[slot, default: []].append(call) }

    /// Removes and returns the calls of a slot if the log has all its copies.
    package mutating func takeLoggedCalls(of slot: Slot) -> [RestoreCall] {
        isLogging(slot) ? [] : restoreCalls.removeValue(forKey: slot) ?? []
    }
}
