import NIOCore
import RoostCore
import RoostServerCore
import RoostStorage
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

    init() {}

    func connect(_ shards: [ShardShell]) {
        state.withLock { state in
            for (index, completions) in state.early {
                shards[index].loop.execute { shards[index].logAnswered(completions) }
            }
            state = State(shards: shards)
        }
    }

    /// Tells the shards which slots have damaged records in the log.
    func damaged(_ slots: [SlotDamage]) {
        for shard in state.withLock({ $0.shards }) { shard.loop.execute { shard.slotsDamaged(slots) } }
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
