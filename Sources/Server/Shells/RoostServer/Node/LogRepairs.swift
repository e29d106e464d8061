import Logging
import RoostCore
import RoostLog
import RoostServerCore
import RoostStorage
import Synchronization

/// Damaged segments and the slots that lost data in them. A segment is deleted once all of these slots have been copied
/// again.
final class LogRepairs: Sendable {
    private let slotCount: SlotCount
    private let logger: Logger
    private let state = Mutex(State())

    private struct State {
        var damageIndex = DamageIndex()
        /// `nil` until the log is open: it can report damage while it opens.
        var log: LogService?
    }

    /// - Parameters:
    ///   - slotCount: the number of slots of the log's ring.
    ///   - logger: logs what is lost and restored.
    init(slotCount: SlotCount, logger: Logger) {
        self.slotCount = slotCount
        self.logger = logger
    }

    func connect(_ log: LogService) {
        state.withLock { $0.log = log }
    }

    /// Records unreadable parts of segments. Returns the slots that lost data, and where.
    func damaged(_ corruptions: [LogCorruption]) -> [SlotDamage] {
        for corruption in corruptions {
            let slots: String =
                switch corruption.slots {
                case .these(let slots): "\(slots.count)"
                case .all: "all"
                }
            logger.error(
                "a part of the log is damaged: its slots do not answer until they are copied from other owners",
                metadata: [
                    "segment": "\(corruption.segment)", "bytes": "\(corruption.range)", "slots": "\(slots)",
                    "see": "roost log inspect",
                ])
        }
        let (slots, whole, log) = state.withLock { state in
            let (slots, whole) = state.damageIndex.damaged(corruptions, of: Array(slotCount.slots))
            return (slots, whole, state.log)
        }
        for segment in whole { log?.repaired(segment: segment) }
        return slots
    }

    /// Logs data loss: this node is the only owner left, and nobody else has the damaged data.
    func lost(damagedSlots: Int, messages: UInt64) {
        logger.error(
            "data that only this node had is lost: readers are told which messages are missing",
            metadata: ["damaged-slots": "\(damagedSlots)", "messages": "at least \(messages)"])
    }

    /// The slot is complete again, as complete as possible, or no longer owned by this node.
    func restored(_ slot: Slot) {
        let (whole, log) = state.withLock { ($0.damageIndex.restored(slot), $0.log) }
        for segment in whole {
            logger.notice(
                "repaired or gave up all data of a damaged segment: deleting the segment",
                metadata: ["segment": "\(segment)"])
            log?.repaired(segment: segment)
        }
    }
}
