import Logging
import NIOCore
import ServiceLifecycle

/// Ends the node's service: waits for a signal, for the node's removal, or for a refusal to serve. Then it sends the
/// clients to other nodes before the port closes.
struct DrainService: Service {
    let control: ControlShell

    func run() async throws {
        for await _ in control.ends.cancelOnGracefulShutdown() { break }
        control.logger.notice("stopping: sending clients to other nodes")
        try await control.loop.submit { control.drain() }.get()
        let drains = control.shards.map { shard in
            shard.loop.flatSubmit {
                shard.drain()
                return shard.clientsDismissed()
            }
        }
        for drain in drains { try await drain.get() }
    }
}
