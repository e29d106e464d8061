import NIOCore
import NIOHTTP1
import NIOWebSocket
import RoostCore
import RoostFrameCodec

extension HTTPEdgeHandler {
    /// Answers `101`, removes the HTTP handlers from the pipeline and adds the WebSocket handler.
    func upgrade(
        _ request: HTTPRequestHead, encoding: ClientEncoding, bearerToken: String?, _ context: ChannelHandlerContext
    ) {
        guard let loop else { preconditionFailure("a port without WebSockets upgrades a connection") }
        let client = client(of: request)
        HTTPEdgeHandler.upgrader
            .buildUpgradeResponse(channel: context.channel, upgradeRequest: request, initialResponseHeaders: [:])
            .assumeIsolated()
            .whenComplete { result in
                switch result {
                case .success(var headers):
                    headers.add(name: "Sec-WebSocket-Protocol", value: encoding.subprotocol)
                    do {
                        let handler = WebSocketHandler(
                            loop: loop, encoding: encoding, bearerToken: bearerToken, client: client,
                            place: self.place.take())
                        try self.becomeWebSocket(headers, handler, context)
                    } catch {
                        context.close(promise: nil)
                    }
                case .failure:
                    self.refuse(.badUpgrade, context)
                }
            }
    }

    private func becomeWebSocket(
        _ headers: HTTPHeaders, _ handler: WebSocketHandler, _ context: ChannelHandlerContext
    ) throws {
        let head = HTTPResponseHead(version: .http1_1, status: .switchingProtocols, headers: headers)
        context.writeAndFlush(wrapOutboundOut(.head(head)), promise: nil)

        let options = context.channel.syncOptions
        try options?.setOption(.allowRemoteHalfClosure, value: false)
        try options?.setOption(
            .writeBufferWaterMark,
            value: .init(low: Limits.clientOutboundBytesMax / 4, high: Limits.clientOutboundBytesMax))

        let pipeline = context.pipeline.syncOperations
        // The handlers of hummingbird may follow. They cannot be removed, and get nothing from this one.
        try pipeline.addHandler(handler, position: .after(self))
        // Remove the decoder last and one event-loop tick later. It then passes any bytes after the request on to the
        // WebSocket, as a read cycle of their own.
        let encoder = try pipeline.handler(type: HTTPResponseEncoder.self)
        let decoder = try pipeline.handler(type: ByteToMessageHandler<HTTPRequestDecoder>.self)
        _ = pipeline.removeHandler(encoder)
        _ = pipeline.removeHandler(meter)
        _ = pipeline.removeHandler(self)
        let channel = context.channel
        pipeline.removeHandler(decoder).whenComplete { _ in channel.pipeline.fireChannelReadComplete() }
    }

    /// Computes `Sec-WebSocket-Accept`; ``UpgradeRequest`` decides the rest of the handshake.
    private static let upgrader = NIOWebSocketServerUpgrader(
        shouldUpgrade: { channel, _ in channel.eventLoop.makeSucceededFuture(HTTPHeaders()) },
        upgradePipelineHandler: { channel, _ in channel.eventLoop.makeSucceededVoidFuture() })
}

extension HTTPRefusal {
    fileprivate static let badUpgrade = HTTPRefusal(
        status: .badRequest, code: .badUpgrade, text: "a header of the WebSocket upgrade is missing or duplicated")
}
