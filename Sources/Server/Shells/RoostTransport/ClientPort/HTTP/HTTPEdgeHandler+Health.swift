import NIOCore
import NIOHTTP1

/// Health checks are answered on the event loop, without a task or a router, so they never wait.
extension HTTPEdgeHandler {
    /// Starts a health check and returns true if the request is one.
    func beginHealthCheck(_ head: HTTPRequestHead, _ context: ChannelHandlerContext) -> Bool {
        guard HealthAnswer.paths.contains(String(head.path)) else { return false }
        if head.method == .GET || head.method == .HEAD {
            state = .checkingHealth(head)
        } else {
            refuse(.healthTakesGet, context)
        }
        return true
    }

    /// Answers once the request is complete. The next request on the connection is classified again.
    func answerHealthCheck(_ request: HTTPRequestHead, _ context: ChannelHandlerContext) {
        let query: Substring = request.uri.dropFirst(request.path.count + 1)
        guard let answer = HealthAnswer(path: request.path, query: query, health: health) else {
            return refuse(.malformed, context)
        }
        let isLast = closesAfterAnswer || !request.isKeepAlive || request.version != .http1_1
        var headers: HTTPHeaders = [
            "Content-Type": answer.contentType, "Content-Length": "\(answer.body.readableBytes)",
            "Cache-Control": "no-store",
        ]
        headers.add(contentsOf: configuration.origins.headers(for: origin))
        if isLast { headers.add(name: "Connection", value: "close") }
        let head = HTTPResponseHead(
            version: .http1_1, status: answer.isGood ? .ok : .serviceUnavailable, headers: headers)
        context.write(wrapOutboundOut(.head(head)), promise: nil)
        if request.method != .HEAD { context.write(wrapOutboundOut(.body(.byteBuffer(answer.body))), promise: nil) }
        guard !isLast else {
            state = .ended
            return finish(after: wrapOutboundOut(.end(nil)), nil, context)
        }
        state = .awaitingFirstHead
        isIdle = true
        context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
        setDeadline(.roost(configuration.idleDeadline), context)
    }
}

extension HTTPRefusal {
    fileprivate static let healthTakesGet = HTTPRefusal(
        status: .methodNotAllowed, code: .methodNotAllowed, text: "health checks support GET and HEAD only",
        headers: ["Allow": "GET, HEAD"])
}
