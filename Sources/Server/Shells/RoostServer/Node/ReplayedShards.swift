import Glibc
import Logging
import NIOCore
import RoostCore
import RoostLog
import RoostMessages
import RoostNode
import RoostServerCore
import RoostStorage
import RoostTransport

/// A node's shard machines while it starts. They are rebuilt on all cores, before any event loop has them.
///
/// It is a class and their only owner: a second copy of a machine would keep its tables in memory.
final class ReplayedShards {
    private struct Shard: ReplayTarget {
        var machine: ShardMachine
        /// What the shell must carry out first.
        var actions: [ShardAction] = []

        mutating func replay(_ record: ReplayedRecord, bodies: ReplayBodies) throws {
            do throws(ByteReaderError) {
                if record.kind == LogFormat.bundleKind {
                    try machine.preview(
                        slot: record.slot, kind: record.kind, head: record.head, bodyBytes: record.bodyBytes,
                        at: record.location)
                } else {
                    try machine.replay(
                        slot: record.slot, kind: record.kind, head: record.head, bodyBytes: record.bodyBytes,
                        at: record.location, readBundle: { bodies.body(at: $0) })
                }
            } catch ReplicaRecord.unknownKind {
                // A newer version wrote this record, and only that version can use the directory.
                throw ReplicaRecord.unknownKind
            } catch {
                throw UnreadableRecord(reason: "\(error)")
            }
        }

        mutating func replayed(bodies: ReplayBodies) {
            machine.replayed(readBundle: { bodies.body(at: $0) }, into: &actions)
        }
    }

    private var shards: [Shard]

    init(count: Int, makeMachine: (_ shard: Int) -> ShardMachine) {
        shards = (0..<count).map { Shard(machine: makeMachine($0)) }
    }

    /// Opens the log and replays it into the machines.
    func openLog(
        in directory: DataDirectory, options: LogOptions, router: LogCompletionRouter, logger: Logger
    ) throws(StorageError) -> LogService {
        let log = try LogService.open(directory, options: options, logger: logger, shards: &shards) {
            router.deliver($1, to: $0)
        }
        RegisterCheck.report(shards.map(\.machine), to: logger)
        ReplayedShards.returnFreeMemory()
        return log
    }

    /// Without a ring, the shards only record the damage.
    func note(_ damage: [SlotDamage]) {
        var actions: [ShardAction] = []
        for place in shards.indices { shards[place].machine.slotsDamaged(damage, now: .now, into: &actions) }
    }

    /// Moves each machine into a shell.
    func moveToShells(on loops: [any EventLoop], log: LogService, counters: NodeCounters) -> [ShardShell] {
        zip(exchange(&shards, with: []), loops).map { shard, loop in
            ShardShell(machine: shard.machine, replayed: shard.actions, loop: loop, log: log, counters: counters)
        }
    }

    /// The allocator keeps freed pages for the threads of the start, which never need them again. Swift's Glibc module
    /// does not declare `malloc_trim`.
    private static func returnFreeMemory() {
        guard let symbol = dlsym(nil, "malloc_trim") else { return }
        _ = unsafeBitCast(symbol, to: (@convention(c) (Int) -> Int32).self)(0)
    }
}
