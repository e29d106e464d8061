import Logging
import NIOCore
import ServiceLifecycle

/// Ends the node's service: waits for a signal, for the node's removal, or for a refusal to serve. Then it sends the
/// clients to other nodes before the port closes.
struct DrainService: Service {
    let control: ControlShell
    let shards: [ShardShell]
    let spreadMilliseconds: UInt32
    let logger: Logger

    func run() async throws {
        for await _ in control.ends.cancelOnGracefulShutdown() { break }
        logger.notice("stopping: sending clients to other nodes")
        try await control.loop.submit { control.drain() }.get()
        for shard in shards {
            try await shard.loop.submit {
                shard.drain(reason: "this node is stopping", spreadMilliseconds: spreadMilliseconds)
            }.get()
        }
    }
}
