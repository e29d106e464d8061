import NIOCore
import NIOHTTP1

/// Collects the answers of a connection or stream, one at a time. It closes the channel after anything unexpected.
final class AnswerHandler: ChannelInboundHandler {
    typealias InboundIn = HTTPClientResponsePart

    private static let bodyBytesMax = 8192

    private var promise: EventLoopPromise<HTTPAnswer>?
    private var answer: HTTPAnswer?

    /// Completes the promise with the next answer.
    func expect(_ promise: EventLoopPromise<HTTPAnswer>) {
        self.promise = promise
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard promise != nil else { return context.close(promise: nil) }
        switch unwrapInboundIn(data) {
        case .head(let head):
            answer = HTTPAnswer(head: head)
        case .body(let bytes):
            answer?.body += bytes.readableBytesView.prefix(AnswerHandler.bodyBytesMax)
            if answer?.body.count ?? 0 >= AnswerHandler.bodyBytesMax { finish(or: ChannelError.eof) }
        case .end:
            answer?.isComplete = true
            finish(or: ChannelError.eof)
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        finish(or: error)
        context.close(promise: nil)
    }

    func channelInactive(context: ChannelHandlerContext) {
        finish(or: ChannelError.eof)
    }

    /// The status decides, so an answer counts even if its body breaks off.
    private func finish(or error: any Error) {
        let (waiting, result) = (promise, answer)
        (promise, answer) = (nil, nil)
        if let result { waiting?.succeed(result) } else { waiting?.fail(error) }
    }
}

/// Closes a connection that receives much more than answers need. The decoder skips informational answers and the
/// extensions of chunks, so a server could send these without end.
final class InputLimitHandler: ChannelDuplexHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundIn = NIOAny

    private static let bytesPerRequestMax = 128 << 10

    private var bytes = 0

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        bytes = 0
        context.write(data, promise: promise)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard bytes < InputLimitHandler.bytesPerRequestMax else { return context.close(promise: nil) }
        bytes += unwrapInboundIn(data).readableBytes
        context.fireChannelRead(data)
    }
}
