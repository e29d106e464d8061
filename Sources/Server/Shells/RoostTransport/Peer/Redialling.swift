import NIOCore
import NIOPosix
import RoostCore

/// How a link to another node connects again: where to, and after which pause.
struct Redialling {
    /// How long one attempt may take.
    static let timeout = TimeAmount.seconds(2)
    /// When a link reconnects, its peer may have moved to another address.
    static let nameAgeMax = TimeAmount.seconds(1)
    private static let pauseMillisecondsMin: Int64 = 50
    private static let pauseMillisecondsMax: Int64 = 1000

    private var pause = Redialling.pauseMillisecondsMin
    /// Failed attempts since the last connection. A name may have several endpoints; each gets its turn.
    private var failedDials = 0

    /// Makes connections to other nodes. `addHandlers` fills the pipeline of each.
    static func bootstrap(
        on loop: any EventLoop, addHandlers: @escaping @Sendable (any Channel) throws -> Void
    ) -> ClientBootstrap {
        ClientBootstrap(group: loop)
            .connectTimeout(timeout)
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelInitializer { channel in channel.eventLoop.makeCompletedFuture { try addHandlers(channel) } }
    }

    /// The endpoint for the next attempt; `nil` if there is none.
    mutating func next(of endpoints: [IPEndpoint]) -> IPEndpoint? {
        guard !endpoints.isEmpty else { return nil }
        defer { failedDials += 1 }
        return endpoints[failedDials % endpoints.count]
    }

    /// The pause after a lost connection or a failed attempt. Each is twice as long as the last, up to a second.
    mutating func nextPause() -> TimeAmount {
        defer { pause = min(pause * 2, Redialling.pauseMillisecondsMax) }
        return .milliseconds(pause)
    }

    /// The latest endpoint accepts connections.
    mutating func connected() {
        failedDials = 0
    }

    /// The peer answers as it should: the next pause is short again.
    mutating func answered() {
        pause = Redialling.pauseMillisecondsMin
    }
}
