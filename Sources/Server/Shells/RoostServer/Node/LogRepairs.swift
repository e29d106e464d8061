import Logging
import RoostAdmin
import RoostCore
import RoostLog
import RoostServerCore
import RoostStorage
import Synchronization

/// Damaged segments and the slots that lost data in them. A segment is deleted once all of these slots have been copied
/// again.
final class LogRepairs: Sendable {
    private let slotCount: SlotCount
    private let losses: LossLedger
    private let logger: Logger
    private let state = Mutex(State())

    private struct State {
        var damageIndex = DamageIndex()
        /// How many damaged parts of each segment were reported.
        var parts: [UInt32: Int] = [:]
        /// How many reports of damage a slot's shard has yet to receive. Until then, its word that the slot is restored
        /// is about older damage.
        var reportsUnderWay: [Slot: Int] = [:]
        /// `nil` until the log is open: it can report damage while it opens.
        var log: LogService?
    }

    /// - Parameters:
    ///   - slotCount: the number of slots of the log's ring.
    ///   - losses: records what is lost.
    ///   - logger: logs what is damaged and restored.
    init(slotCount: SlotCount, losses: LossLedger, logger: Logger) {
        self.slotCount = slotCount
        self.losses = losses
        self.logger = logger
    }

    func connect(_ log: LogService) {
        state.withLock { $0.log = log }
    }

    /// Records unreadable parts of segments. Returns the slots that lost data, and where. Call ``delivered(_:)`` for
    /// each when its shard has it.
    func damaged(_ corruptions: [LogCorruption]) -> [SlotDamage] {
        for corruption in corruptions {
            let slots: String =
                switch corruption.slots {
                case .these(let slots): "\(slots.count)"
                case .all: "all"
                }
            logger.error(
                "a part of the log is damaged: its slots do not answer until they are repaired",
                metadata: [
                    "segment": "\(corruption.segment)", "bytes": "\(corruption.range)", "slots": "\(slots)",
                    "see": "roost log inspect",
                ])
        }
        return state.withLock { state in
            for corruption in corruptions { state.parts[corruption.segment, default: 0] += 1 }
            let (slots, whole) = state.damageIndex.damaged(corruptions, of: Array(slotCount.slots))
            for damage in slots { state.reportsUnderWay[damage.slot, default: 0] += 1 }
            release(whole, in: state)
            return slots
        }
    }

    func delivered(_ slots: [SlotDamage]) {
        state.withLock { state in
            for damage in slots { state.reportsUnderWay[damage.slot, default: 0] -= 1 }
        }
    }

    /// Records a loss, and keeps its segments. The log writes nothing that comes later before that is on disk.
    func lost(_ loss: DataLoss) {
        guard let report = losses.note(loss) else { return }
        state.withLock { $0.log }?.runBeforeLaterWrites { [losses] in losses.store(report) }
    }

    /// The slot is complete again, as complete as possible, or no longer owned by this node.
    func restored(_ slot: Slot) {
        state.withLock { state in
            guard state.reportsUnderWay[slot, default: 0] == 0 else { return }
            let whole: [UInt32] = state.damageIndex.restored(slot)
            release(whole, in: state)
        }
    }

    private func release(_ segments: [UInt32], in state: State) {
        for segment in segments {
            logger.notice(
                "done with a damaged segment: roost losses lists whatever could not be repaired",
                metadata: ["segment": "\(segment)"])
            state.log?.repaired(segment: segment, parts: state.parts[segment] ?? 0)
        }
    }
}
