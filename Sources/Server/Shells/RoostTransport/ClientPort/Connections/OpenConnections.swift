import NIOCore

/// Tells a listener's connections of a shutdown, in place of hummingbird's `ServerQuiescingHelper`.
///
/// In swift-nio-extras 1.35.2, that helper copies its whole table when a connection opens or ends: 1 ms for 10,000 open
/// ones. Its handler is private and cannot be removed, so this one stands before it and passes connections around it.
package final class OpenConnections: ChannelInboundHandler {
    package typealias InboundIn = any Channel

    /// Stands behind the helper.
    private final class Exit: ChannelInboundHandler {
        typealias InboundIn = any Channel
    }

    /// SwiftNIO's name of the handler that sets up a connection. It follows the helper.
    private static let acceptorName: String = "AcceptHandler"

    private var exit: ChannelHandlerContext?
    private var channels: [ObjectIdentifier: any Channel] = [:]

    private init(exit: ChannelHandlerContext) { self.exit = exit }

    package var count: Int { channels.count }

    static func place(in pipeline: ChannelPipeline.SynchronousOperations) throws {
        let exit: Exit = Exit()
        try pipeline.addHandler(exit, position: .before(try pipeline.context(name: acceptorName).handler))
        try pipeline.addHandler(OpenConnections(exit: try pipeline.context(handler: exit)), position: .first)
    }

    package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let channel: any Channel = Self.unwrapInboundIn(data)
        let id: ObjectIdentifier = ObjectIdentifier(channel)
        channels[id] = channel
        channel.closeFuture.hop(to: context.eventLoop).assumeIsolated().whenComplete { _ in self.channels[id] = nil }
        (exit ?? context).fireChannelRead(data)
    }

    package func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if event is ChannelShouldQuiesceEvent {
            for channel in channels.values {
                // Never at once: the listener closes first.
                channel.eventLoop.execute {
                    channel.pipeline.fireUserInboundEventTriggered(ChannelShouldQuiesceEvent())
                }
            }
        }
        context.fireUserInboundEventTriggered(event)
    }

    package func handlerRemoved(context: ChannelHandlerContext) { exit = nil }
}
