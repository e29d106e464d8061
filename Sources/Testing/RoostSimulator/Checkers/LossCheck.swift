import RoostCore
import RoostServerCore

/// Which messages damage may have taken for good, and what the nodes have reported of that.
package final class LossCheck {
    /// Some damage has happened that could take a last copy. Until then nothing may be lost, or be reported as lost.
    private(set) var isBeyondPromises: Bool = false
    private var excused: Set<DiskIndex.Message> = []
    /// Messages that were hit since the ring began to change: the check of the log may have passed them before.
    private var hitDuringChange: Set<DiskIndex.Message> = []
    /// Copies that were hit before `sent`. The gateway may still count their confirmations.
    private var earlyHits: [DiskIndex.Message: Int] = [:]
    private var reports: [DataLoss] = []
    private var areHeadsLost: Bool = false
    /// Slots in which two owners may have been blind at once.
    private var doubted: Set<Slot> = []
    private var mayHaveLostNotices: Bool = false

    package init() {}

    var reportCount: Int { reports.count }

    func leavePromises() { isBeyondPromises = true }

    /// One copy of a message has become unreadable.
    func hit(_ message: DiskIndex.Message, isSent: Bool, wasLastCopy: Bool, isRingChanging: Bool) {
        if !isSent { earlyHits[message, default: 0] += 1 }
        guard isBeyondPromises else { return }
        if wasLastCopy { excused.insert(message) }
        if isRingChanging { hitDuringChange.insert(message) }
    }

    /// A new ring is current. It may have left the last whole copy of a message behind, if the others were hit late.
    func ringChanged(isAtRest: Bool, withoutCopy: [DiskIndex.Message]) {
        excused.formUnion(hitDuringChange.intersection(withoutCopy))
        if isAtRest { hitDuringChange = [] }
        interrupted()
    }

    func mayBeLost(_ message: DiskIndex.Message) -> Bool { excused.contains(message) }

    func hitsBeforeSent(of message: DiskIndex.Message) -> Int { earlyHits[message] ?? 0 }

    // MARK: Reports

    /// Returns what is wrong with a report.
    func reported(_ loss: DataLoss) -> String? {
        guard loss.cause == .damagedLog else { return nil }
        reports.append(loss)
        let isDoubt: Bool = doubted.isSuperset(of: loss.unknownSlots) && loss.messages.isEmpty && loss.accounts.isEmpty
        return isBeyondPromises || isDoubt ? nil : "reports a loss although whole copies exist: \(loss)"
    }

    /// A start has met repaired damage again, without its heads, while another owner repairs the same slots. Neither
    /// of them can know that nothing is lost.
    func blindedTogether(in slots: Set<Slot>) { doubted.formUnion(slots) }

    func isReported(account: Address, in slot: Slot) -> Bool {
        reports.contains { $0.accounts.contains(account) || $0.unknownSlots.contains(slot) }
    }

    func isReported(from sender: Address, to recipient: Address, in slot: Slot) -> Bool {
        isReported(account: recipient, in: slot)
            || reports.contains { $0.messages.contains { $0.sender == sender && $0.recipient == recipient } }
    }

    // MARK: Senders

    /// A start has not replayed some records. Nobody knows of those at the end of a stream.
    func headsLost() {
        areHeadsLost = true
        interrupted()
    }

    /// A node has died, or slots have moved. Notices to senders that were on their way may be gone.
    func interrupted() { mayHaveLostNotices = mayHaveLostNotices || !reports.isEmpty }

    /// Whether the sender of a lost message must have been told.
    func isNoticeDue(isBeforeOthers: Bool) -> Bool { !mayHaveLostNotices && (isBeforeOthers || !areHeadsLost) }
}
