import COpenAPI
import Foundation
import HTTPTypes
import Hummingbird
import HummingbirdCore
import Logging
import NIOCore
import NIOHTTPTypes
import Synchronization

/// The HTTP side of the gateway: secrets, limits and routes. It logs no path, because paths contain the secrets.
final class BotPort: Sendable {
    private static let connectionsMax: Int = 256
    private static let bodyBytesMax: Int = 50 << 20
    private static let smallBytesMax: Int = 1 << 20
    private static let largeRequestsMax: Int = 4

    private let secrets: BotSecrets
    private let methods: BotMethods
    private let hooks: Hooks
    private let largeRequests: Mutex<Int> = Mutex(0)
    private let warnedAt: Mutex<ContinuousClock.Instant?> = Mutex(nil)

    init(secrets: BotSecrets, methods: BotMethods, hooks: Hooks) {
        self.secrets = secrets
        self.methods = methods
        self.hooks = hooks
    }

    /// Serves until the task is cancelled. `listening` gets the port.
    func run(host: String, port: Int, listening: @escaping @Sendable (Int) -> Void) async throws {
        var channel: HTTP1Channel.Configuration = HTTP1Channel.Configuration(
            additionalChannelHandlers: [ContinueHandler()], idleTimeout: .seconds(600))
        // pyTelegramBotAPI has the whole text in the query, and each byte may take three.
        (channel.httpDecoder.maxHeaderFieldSize, channel.httpDecoder.maxHeaderListSize) = (200_000, 220_000)
        let application: Application<CallbackResponder<BasicRequestContext>> = Application(
            responder: CallbackResponder { request, _ in try await self.respond(to: request) },
            server: .http1(configuration: channel),
            configuration: ApplicationConfiguration(
                address: .hostname(host, port: port),
                availableConnectionsDelegate: MaximumAvailableConnections(BotPort.connectionsMax)),
            onServerRunning: { listening($0.localAddress?.port ?? port) },
            logger: Logger(label: "bot") { _ in SwiftLogNoOpLogHandler() })
        try await application.run()
    }

    private func respond(to request: Request) async throws -> Response {
        do {
            return try await route(request)
        } catch {
            let refusal: BotRefusal = BotRefusal(error)
            var response: Response = BotPort.response(try refusal.answer.encoded(), status: refusal.status)
            if [.tooManyRequests, .serviceUnavailable].contains(refusal.status) { response.headers[.retryAfter] = "1" }
            return response
        }
    }

    private func route(_ request: Request) async throws -> Response {
        guard request.headers[.origin] == nil else {
            throw BotRefusal(.forbidden, "a web page must not have the secrets: call the gateway from your backend")
        }
        let path: [String] = request.uri.path.split(separator: "/").map { $0.removingPercentEncoding ?? String($0) }
        let type: String = request.headers[.contentType] ?? ""
        switch (request.method, path.count, path.first ?? "") {
        case (.get, 1, "openapi.json"): return BotPort.response(Data(String(cString: roost_openapi_bot()).utf8))
        case (.get, 3, "file"):
            try check(path[1])
            return try await methods.files.content(ofFile: path[2])
        case (.post, 2, "hooks"):
            guard let hook = secrets.hook(path[1]) else {
                throw stranger(.notFound, "there is no such hook: `roost bot secrets` prints the addresses")
            }
            try await withBody(of: request) { try await hooks.take($0, contentType: type, for: hook) }
            return BotPort.response(Data("ok".utf8), type: "text/plain")
        case (.get, 2, let first) where first.hasPrefix("bot"), (.post, 2, let first) where first.hasPrefix("bot"):
            try check(first)
            let result: JSONValue = try await withBody(of: request) { (body: Data) -> JSONValue in
                let options: BotOptions = try BotOptions(
                    query: request.uri.query ?? "", body: body, contentType: type)
                return try await methods.call(path[1], options)
            }
            return BotPort.response(try JSONValue.object(["ok": .flag(true), "result": result]).encoded())
        default: throw BotRefusal(.notFound, "use POST /botTOKEN/METHOD or POST /hooks/SECRET: see /openapi.json")
        }
    }

    private func check(_ segment: String) throws {
        guard segment.hasPrefix("bot"), secrets.isToken(String(segment.dropFirst(3))) else {
            throw stranger(.unauthorized, "the token is wrong: `roost bot secrets` prints it")
        }
    }

    private func stranger(_ status: HTTPResponse.Status, _ text: String) -> BotRefusal {
        warnedAt.withLock { (last: inout ContinuousClock.Instant?) in
            guard last.map({ $0.duration(to: .now) > .seconds(60) }) ?? true else { return }
            last = .now
            Output.warning("a request was refused: \(text)")
        }
        return BotRefusal(status, text)
    }

    private func withBody<Value>(of request: Request, _ work: (Data) async throws -> Value) async throws -> Value {
        var (body, isLarge): (Data, Bool) = (Data(), false)
        defer { if isLarge { largeRequests.withLock { $0 -= 1 } } }
        for try await part in request.body {
            body.append(contentsOf: part.readableBytesView)
            guard body.count <= BotPort.bodyBytesMax else {
                throw BotRefusal(.contentTooLarge, "the request has more than 50 MiB: use `roost send --file`")
            }
            guard !isLarge, body.count > BotPort.smallBytesMax else { continue }
            isLarge = true
            let running: Int = largeRequests.withLock { (count: inout Int) -> Int in
                count += 1
                return count
            }
            guard running <= BotPort.largeRequestsMax else {
                throw BotRefusal(.tooManyRequests, "four large requests are running: repeat this one")
            }
        }
        return try await work(body)
    }

    private static func response(
        _ body: Data, status: HTTPResponse.Status = .ok, type: String = "application/json"
    ) -> Response {
        Response(status: status, headers: [.contentType: type], body: ResponseBody(byteBuffer: ByteBuffer(bytes: body)))
    }
}

/// Without `100 Continue`, curl waits a second before it sends a file.
private final class ContinueHandler: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = HTTPRequestPart
    typealias OutboundOut = HTTPResponsePart

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if case .head(let head) = unwrapInboundIn(data), head.headerFields[.expect]?.lowercased() == "100-continue" {
            context.writeAndFlush(wrapOutboundOut(.head(HTTPResponse(status: .continue))), promise: nil)
        }
        context.fireChannelRead(data)
    }
}
