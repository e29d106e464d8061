import NIOCore
import NIOHTTP1
import NIOHTTP2
import NIOPosix
import RoostPush
import RoostTLS

/// A connection that carries one request at a time.
struct HTTPConnection: Sendable {
    /// For the TCP connection, and again for the TLS handshake.
    private static let connectTimeout = TimeAmount.seconds(5)
    private static let answerTimeout = TimeAmount.seconds(10)

    let channel: any Channel
    /// `nil` for HTTP/1.1.
    private let streams: NIOHTTP2Handler.StreamMultiplexer?

    static func open(
        to endpoint: Endpoint, policy: AddressPolicy, usesHTTP2: Bool, on loop: any EventLoop
    ) async throws -> HTTPConnection {
        let addresses = try await CheckedAddresses(of: endpoint, policy: policy, loop: loop)
        let tls: ClientTLS? = endpoint.usesTLS ? (usesHTTP2 ? .http2 : .http1) : nil
        // On the loop, so that all handlers are in place before the server's first bytes.
        return try await loop.flatSubmit {
            ClientBootstrap(group: loop).resolver(addresses).connectTimeout(connectTimeout)
                .connect(host: endpoint.host, port: endpoint.port)
                .flatMap {
                    tls?.secure($0, host: endpoint.host, timeout: connectTimeout) ?? loop.makeSucceededFuture($0)
                }
                .flatMapThrowing { try HTTPConnection($0, usesHTTP2: usesHTTP2) }
        }.get()
    }

    private init(_ channel: any Channel, usesHTTP2: Bool) throws {
        self.channel = channel
        let pipeline = channel.pipeline.syncOperations
        try pipeline.addHandler(InputLimitHandler())
        if usesHTTP2 {
            streams = try pipeline.configureHTTP2Pipeline(
                mode: .client, connectionConfiguration: .init(), streamConfiguration: .init()
            ) { $0.eventLoop.makeFailedFuture(PushFailure("the server has opened a stream")) }
            try pipeline.addHandler(NIOCloseOnErrorHandler())
        } else {
            streams = nil
            try pipeline.addHTTPClientHandlers()
            try pipeline.addHandler(AnswerHandler())
        }
    }

    /// Sends a request. Closes the connection unless it can carry another one.
    func send(_ post: HTTPPost) async throws -> HTTPAnswer {
        let loop = channel.eventLoop
        let answer = loop.makePromise(of: HTTPAnswer.self)
        let timer = loop.scheduleTask(in: HTTPConnection.answerTimeout) {
            answer.fail(PushFailure("no answer within 10 seconds"))
        }
        loop.flatSubmit { stream(usesTLS: post.endpoint.usesTLS) }.flatMapThrowing { stream in
            try stream.pipeline.syncOperations.handler(type: AnswerHandler.self).expect(answer)
            var head = HTTPRequestHead(version: .http1_1, method: .POST, uri: post.path ?? post.endpoint.path)
            head.headers = [
                "host": post.endpoint.authority, "user-agent": "Roost", "content-length": String(post.body.count),
            ]
            head.headers.add(contentsOf: post.headers)
            stream.write(HTTPClientRequestPart.head(head), promise: nil)
            stream.write(HTTPClientRequestPart.body(.byteBuffer(ByteBuffer(bytes: post.body))), promise: nil)
            stream.writeAndFlush(HTTPClientRequestPart.end(nil)).cascadeFailure(to: answer)
        }.cascadeFailure(to: answer)
        return try await answer.futureResult.always { result in
            timer.cancel()
            if case .success(let answer) = result, answer.isComplete, streams != nil || answer.head.isKeepAlive {
                return
            }
            channel.close(promise: nil)
        }.get()
    }

    private func stream(usesTLS: Bool) -> EventLoopFuture<any Channel> {
        guard channel.isActive else { return channel.eventLoop.makeFailedFuture(ChannelError.eof) }
        guard let streams else { return channel.eventLoop.makeSucceededFuture(channel) }
        return streams.createStreamChannel { stream in
            stream.eventLoop.makeCompletedFuture {
                try stream.pipeline.syncOperations.addHandlers(
                    HTTP2FramePayloadToHTTP1ClientCodec(httpProtocol: usesTLS ? .https : .http), AnswerHandler())
            }
        }
    }
}
