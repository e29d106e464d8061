import NIOCore
import NIOHTTP1
import NIOPosix
import RoostCore

/// Requests whose body or answer is too large for the memory. The pieces pass through, and a slow side slows the other.
extension NodeResources {
    typealias Socket = NIOAsyncChannel<HTTPClientResponsePart, HTTPClientRequestPart>
    typealias Writer = NIOAsyncChannelOutboundWriter<HTTPClientRequestPart>

    /// Sends a request with a body in pieces, which `write` passes to the writer, and returns the answer.
    ///
    /// A node may refuse before it has everything. An error of `write` ends the request.
    func send(
        _ head: HTTPRequestHead, write: @escaping @Sendable (Writer) async throws -> Void
    ) async throws -> HTTPAnswer {
        let url = "\(address)\(head.uri)"
        return try await openSocket().executeThenClose { inbound, outbound in
            try await withThrowingTaskGroup(of: HTTPAnswer?.self) { group in
                group.addTask {
                    try await outbound.write(.head(head))
                    try await write(outbound)
                    try await outbound.write(.end(nil))
                    return nil
                }
                group.addTask { try await NodeResources.answer(from: inbound, url: url) }
                defer { group.cancelAll() }
                while let result = await group.nextResult() {
                    switch result {
                    case .success(let answer?): return answer
                    case .success(nil): continue
                    case .failure(let error as TransferFailure): throw error
                    // The node may have answered before it closed the connection.
                    case .failure: continue
                    }
                }
                throw ClientError.connectionLost(url: url)
            }
        }
    }

    /// Sends a request without a body and passes the pieces of a successful answer to `read`, after its head.
    ///
    /// Returns the answer if it is an error, and `nil` after a complete success.
    func receive(
        _ request: HTTPRequestHead, head: (HTTPResponseHead) throws -> Void, read: (ByteBuffer) async throws -> Void
    ) async throws -> HTTPAnswer? {
        let url = "\(address)\(request.uri)"
        return try await openSocket().executeThenClose { inbound, outbound in
            // The head is the whole request. A second write would fail if the node has answered and closed by then.
            try await outbound.write(contentsOf: [.head(request), .end(nil)])
            let answer: HTTPAnswer = try await NodeResources.answer(from: inbound, url: url, head: head, read: read)
            return answer.isSuccess ? nil : answer
        }
    }

    /// A success goes to `head` and `read`. Only a refusal keeps its body.
    private static func answer(
        from inbound: NIOAsyncChannelInboundStream<HTTPClientResponsePart>, url: String,
        head: (HTTPResponseHead) throws -> Void = { _ in }, read: (ByteBuffer) async throws -> Void = { _ in }
    ) async throws -> HTTPAnswer {
        var answer: HTTPAnswer?
        var body: [UInt8] = []
        for try await part in inbound {
            switch part {
            case .head(let received):
                answer = HTTPAnswer(status: Int(received.status.code), headers: received.headers, body: [])
                if answer?.isSuccess == true { try head(received) }
            case .body(let piece) where answer?.isSuccess == true: try await read(piece)
            case .body(let piece):
                guard body.count + piece.readableBytes <= Limits.httpBodyBytesMax else { continue }
                body += piece.readableBytesView
            case .end:
                guard let answer else { continue }
                return HTTPAnswer(status: answer.status, headers: answer.headers, body: body)
            }
        }
        throw ClientError.connectionLost(url: url)
    }

    private func openSocket() async throws -> Socket {
        do {
            return try await ClientBootstrap(group: group)
                .channelOption(.tcpOption(.tcp_nodelay), value: 1)
                .connect(to: address)
                .flatMapThrowing { [answerSeconds] channel in
                    let pipeline = channel.pipeline.syncOperations
                    try pipeline.addHandler(IdleStateHandler(allTimeout: .seconds(Int64(answerSeconds))))
                    try pipeline.addHandler(SilenceHandler())
                    try pipeline.addHTTPClientHandlers()
                    return try Socket(wrappingChannelSynchronously: channel)
                }
                .get()
        } catch {
            throw ClientError.unreachable(url: address.description, reason: connectionFailure(error))
        }
    }
}

/// Closes a connection on which nothing moves.
private final class SilenceHandler: ChannelInboundHandler {
    typealias InboundIn = NIOAny

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard event is IdleStateHandler.IdleStateEvent else { return context.fireUserInboundEventTriggered(event) }
        context.close(promise: nil)
    }
}
