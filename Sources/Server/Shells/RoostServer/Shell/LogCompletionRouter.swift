import NIOCore
import RoostCore
import RoostNode
import RoostServerCore
import RoostStorage
import RoostTransport
import Synchronization

/// Passes the log's answers to the shards' loops.
final class LogCompletionRouter: Sendable {
    private struct State {
        var shards: [ShardShell] = []
        /// The first shard that starts can wake the cleaner before the last one is ready. The cleaner waits for
        /// answers, so at most one part of a segment collects here.
        var early: [(shard: Int, completions: [LogCompletion])] = []
    }

    private let state = Mutex(State())

    func connect(_ shards: [ShardShell]) {
        state.withLock { state in
            for (index, completions) in state.early {
                shards[index].loop.execute { shards[index].logAnswered(completions) }
            }
            state = State(shards: shards)
        }
    }

    /// Tells the shards which of their slots have damaged records in the log, and calls `delivered` in their steps.
    func damaged(_ slots: [SlotDamage], delivered: @escaping @Sendable ([SlotDamage]) -> Void) {
        let shards: [ShardShell] = state.withLock { $0.shards }
        for shard in shards {
            let own: [SlotDamage] = slots.filter { $0.slot.shard(of: shards.count) == shard.shard }
            shard.loop.execute {
                shard.stepInTurn { machine, actions in
                    delivered(own)
                    machine.slotsDamaged(own, now: .now, into: &actions)
                }
            }
        }
    }

    func deliver(_ completions: [LogCompletion], to index: Int) {
        let shard = state.withLock { state -> ShardShell? in
            guard state.shards.isEmpty else { return state.shards[index] }
            state.early.append((index, completions))
            return nil
        }
        shard?.loop.execute { shard?.logAnswered(completions) }
    }
}
