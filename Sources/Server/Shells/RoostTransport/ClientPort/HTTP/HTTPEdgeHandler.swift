import HTTPTypes
import HummingbirdCore
import NIOCore
import NIOHTTP1
import NIOHTTPTypes
import NIOHTTPTypesHTTP1
import RoostCore

/// Guards an HTTP connection. Its requests go on to hummingbird, until one upgrades it to a WebSocket. The handler
/// enforces deadlines and limits, and answers violations and health checks itself.
///
/// It sits between NIO's HTTP/1 codec and hummingbird's. Refusals and upgrades wait for the earlier responses.
final class HTTPEdgeHandler: ChannelDuplexHandler, RemovableChannelHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias InboundOut = HTTPServerRequestPart
    typealias OutboundIn = HTTPServerResponsePart
    typealias OutboundOut = HTTPServerResponsePart

    enum State {
        /// No request has arrived yet. Can become `checkingHealth`, `upgrading`, `serving` or `refused`.
        case awaitingFirstHead
        /// A health check; waits for the end of its request. Can become `awaitingFirstHead`, `ended` or `refused`.
        case checkingHealth(HTTPRequestHead)
        /// A valid upgrade; waits for the end of its request. Ends with this handler's removal.
        case upgrading(HTTPRequestHead, UpgradeRequest.Reading)
        /// Requests go to hummingbird. Can become `queuedUpgrade` or `refused`.
        case serving
        /// An upgrade waits for the responses to earlier requests. Then it is treated like a first request.
        case queuedUpgrade(HTTPRequestHead)
        /// No further requests are passed on. The refusal is written after the earlier responses. Ends with the close.
        case refused(HTTPRefusal, isWritten: Bool)
        /// The last response is written. Ends with the close.
        case ended
    }

    /// What a request costs its account if its token is valid.
    private struct Bill {
        let token: Int
        let work: Int
        /// The part that the address has paid.
        let advance: Int
    }

    let configuration: ClientPortConfiguration
    /// The WebSocket state of this event loop; `nil` for a port without WebSockets.
    let loop: ClientPortLoop?
    let health: any HealthService
    let outcome: EventLoopPromise<ClientPortOutcome>
    let meter: InboundMeter
    /// The connection's entry in the ``ConnectionGate``; `nil` for a port without limits. Handed over to a WebSocket.
    var place: ConnectionPlace?
    /// The address of the peer or, behind a trusted proxy, of the client that the proxy names.
    private var peer: IPAddress
    var state = State.awaitingFirstHead
    /// Whether a health check was answered and nothing has arrived since.
    var isIdle = false
    /// The `Origin` of the latest request.
    private(set) var origin: String?
    /// Requests that were passed on and have no complete response yet.
    private var requestsInFlight = 0
    /// The head of the latest request, until its end arrives.
    private var openHead: HTTPRequestHead?
    /// Whether the latest request's body is still arriving.
    private var isReadingBody: Bool { openHead != nil }
    private var bodyBytes = 0
    /// Counts the bytes of a request for media, which may be long; `nil` for other requests.
    private var transfer: MediaTransfer?
    /// The bytes of a file's end that the socket had not taken at the last deadline.
    private var unsentBytes = Int.max
    /// Whether the current response has begun.
    private var hasBegunAnswer = false
    private(set) var closesAfterAnswer = false
    private var deadline: Scheduled<Void>?
    private let isFromProxy: Bool
    /// Set while the client waits for its share of work.
    private var ticket: WorkShares.Ticket?
    /// Whether the connection has waited since it was accepted.
    private var awaitsFirstTurn = false
    private var hasHeldRead = false
    /// The work of refused requests. It is counted with the next request, whose read may have begun already.
    private var refusalWork = 0
    /// What the address has paid for the connection, until the first request.
    private var openingWork: Int = 0
    /// For the latest request, until its token is checked.
    private var bill: Bill?
    private var hasClientLeft: Bool = false
    /// A request that waits for its client's share. A proxy may open a connection for each request, so it is not
    /// enough to delay the next one.
    private var heldRequest: [HTTPServerRequestPart]?

    init(
        configuration: ClientPortConfiguration, loop: ClientPortLoop?, health: any HealthService, peer: IPAddress,
        place: ConnectionPlace?, meter: InboundMeter, outcome: EventLoopPromise<ClientPortOutcome>
    ) {
        self.configuration = configuration
        self.loop = loop
        self.health = health
        self.peer = peer
        isFromProxy = configuration.proxies.contains(peer)
        self.place = place
        self.meter = meter
        self.outcome = outcome
    }

    func handlerAdded(context: ChannelHandlerContext) {
        setDeadline(.roost(configuration.handshakeDeadline), context)
        countWork(Limits.requestWork, of: peer, context)
        openingWork = isFromProxy ? 0 : Limits.requestWork
        awaitsFirstTurn = ticket != nil
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        deadline?.cancel()
        hasClientLeft = true
        if awaitsFirstTurn {
            context.channel.parent?.pipeline.fireUserInboundEventTriggered(
                ConnectionFloodGuard.Abandoned(address: peer))
        }
        loop?.scheduler?.cancel(ticket)
        heldRequest = nil
        readAgain(context)
        outcome.succeed(.taken)
    }

    func channelInactive(context: ChannelHandlerContext) {
        deadline?.cancel()
        outcome.succeed(.taken)
        context.fireChannelInactive()
    }

    // MARK: Client address

    /// The proxy at the other end has named the client's address.
    func cameThroughProxy(from source: IPAddress) {
        peer = source
        if !configuration.proxies.contains(source) { place?.move(to: source) }
    }

    /// The address of the client that sent this request.
    func client(of head: HTTPRequestHead) -> IPAddress {
        guard configuration.proxies.contains(peer) else { return peer }
        return configuration.proxies.client(behind: peer, forwardedFor: head.headers["X-Forwarded-For"])
    }

    // MARK: Work

    /// Counts work against the client's share. If that is used up, reading waits.
    private func countWork(_ work: Int, of client: IPAddress, _ context: ChannelHandlerContext) {
        guard !configuration.proxies.contains(client) else { return }
        ticket = loop?.scheduler?.charge(
            work, to: LimitKey.address(client.limitKey).tableKey, waitMax: Limits.addressShareWaitMax,
            resume: { [self] in readAgain(context) })
    }

    /// The address pays in advance, unless the token was valid lately. No account pays before its token is checked.
    private func countRequest(_ head: HTTPRequestHead, _ context: ChannelHandlerContext) {
        let work: Int = head.work + exchange(&refusalWork, with: 0)
        let opening: Int = exchange(&openingWork, with: 0)
        bill = nil
        // With several requests in flight, it is not known whose token was checked.
        if requestsInFlight == 0, let credits = loop?.scheduler?.credits, let token = TokenCredits.token(of: head) {
            let hasCredit: Bool = credits.take(token)
            bill = Bill(token: token, work: opening + work, advance: hasCredit ? opening : opening + work)
            if hasCredit { return }
        }
        countWork(work, of: client(of: head), context)
    }

    private func awaitTurn(for work: AccountWork, _ promise: EventLoopPromise<Void>?, _ context: ChannelHandlerContext)
    {
        let due: Bill? = bill.take()
        let units: Int = work.extraUnits + (due?.work ?? 0)
        guard units > 0, !configuration.proxies.contains(work.client), let scheduler = loop?.scheduler else {
            promise?.succeed(())
            return
        }
        let resume: () -> Void = { [self] in
            defer { promise?.succeed(()) }
            // Waiting does not slow down a client that leaves, so its address pays too.
            guard let due, !hasClientLeft else { return }
            scheduler.credits.grant(due.token)
            if ticket != nil, requestsInFlight == 1, heldRequest == nil {
                scheduler.cancel(ticket)
                readAgain(context)
            }
            scheduler.refund(due.advance, to: LimitKey.address(work.client.limitKey).tableKey)
        }
        // Every client makes requests when it starts, whether or not its person writes.
        let turn: WorkShares.Ticket? = scheduler.charge(
            units, to: LimitKey.requests(work.account).tableKey, waitMax: Limits.addressShareWaitMax,
            showsPerson: false, resume: resume)
        if turn == nil { resume() } else { work.noteWait() }
    }

    func read(context: ChannelHandlerContext) {
        if ticket != nil { hasHeldRead = true } else { context.read() }
    }

    private func readAgain(_ context: ChannelHandlerContext) {
        ticket = nil
        awaitsFirstTurn = false
        let channel = context.channel
        if let parts = heldRequest.take() {
            for part in parts { handle(part, context) }
            channel.pipeline.fireChannelReadComplete()
        }
        guard hasHeldRead else { return }
        hasHeldRead = false
        // Through the whole pipeline: this handler may have been removed.
        channel.read()
    }

    // MARK: Requests

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        meter.progressed()
        var part = unwrapInboundIn(data)
        if case .head(var head) = part {
            origin = head.headers.first(name: "Origin")
            guard ticket == nil else { return refuse(.tooManyRequests, context) }
            guard head.keepASCII() else { return refuse(.pathNotASCII, context) }
            head.useOriginForm()
            part = .head(head)
            countRequest(head, context)
            if ticket != nil, isFromProxy { heldRequest = [] }
        }
        if heldRequest?.append(part) == nil { handle(part, context) }
    }

    private func handle(_ part: HTTPServerRequestPart, _ context: ChannelHandlerContext) {
        switch (state, part) {
        case (.refused, _), (.ended, _):
            break
        case (.awaitingFirstHead, .head(let head)):
            begin(head, context)
        case (.checkingHealth(let head), .end):
            answerHealthCheck(head, context)
        case (.upgrading(let head, .webSocket(let encoding, let token)), .end):
            upgrade(head, encoding: encoding, bearerToken: token, context)
        case (.serving, .head(let head)):
            guard !awaitsRestore(head) else { return refuse(.restoring, context) }
            switch loop == nil ? .other : UpgradeRequest.read(head) {
            case .other: passOn(head, context)
            case .refused(let refusal): refuse(refusal, context)
            case .webSocket: state = .queuedUpgrade(head)
            }
        case (.queuedUpgrade, .end):
            upgradeIfDue(context)
        case (.serving, .body(let body)):
            transfer?.move(body.readableBytes)
            bodyBytes += transfer == nil ? body.readableBytes : 0
            guard bodyBytes <= configuration.bodyBytesMax else {
                return refuse(.bodyTooLarge(limit: configuration.bodyBytesMax), context)
            }
            context.fireChannelRead(wrapInboundOut(part))
        case (.serving, .end):
            // A restore may have begun while the body arrived.
            if let head = openHead, awaitsRestore(head) { return refuse(.restoring, context) }
            openHead = nil
            context.fireChannelRead(wrapInboundOut(part))
            requestOrAnswerEnded(context)
        case (.awaitingFirstHead, .body), (.awaitingFirstHead, .end), (.checkingHealth, _), (.upgrading, _),
            (.queuedUpgrade, _):
            break
        }
    }

    private func upgradeIfDue(_ context: ChannelHandlerContext) {
        guard case .queuedUpgrade(let head) = state, requestsInFlight == 0, !closesAfterAnswer else { return }
        guard !hasClientLeft else { return context.close(promise: nil) }
        begin(head, context)
        handle(.end(nil), context)
    }

    private func begin(_ head: HTTPRequestHead, _ context: ChannelHandlerContext) {
        isIdle = false
        if beginHealthCheck(head, context) { return }
        guard loop != nil else { return serve(head, context) }
        guard !awaitsRestore(head) else { return refuse(.restoring, context) }
        switch UpgradeRequest.read(head) {
        case .other: serve(head, context)
        case .refused(let refusal): refuse(refusal, context)
        case .webSocket(let encoding, let token):
            guard !health.isDrained else { return refuse(.drained, context) }
            if configuration.proxies.contains(peer) { place?.move(to: client(of: head)) }
            guard place?.mayStay ?? true else { return refuse(.noRoom, context) }
            state = .upgrading(head, .webSocket(encoding, bearerToken: token))
        }
    }

    /// A device whose account is not back yet would be told that its token is wrong. The router skips extra slashes.
    private func awaitsRestore(_ head: HTTPRequestHead) -> Bool {
        guard loop != nil, health.isRestoring, head.path.drop(while: { $0 == "/" }).hasPrefix("v1/") else {
            return false
        }
        // After a failed preflight, a page cannot read the refusal of its request.
        let isPreflight: Bool = head.method == .OPTIONS && head.headers.contains(name: "Access-Control-Request-Method")
        return !(isPreflight && configuration.origins.allows(head.headers.first(name: "Origin")))
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        switch error as? HTTPParserError {
        case .headerOverflow: refuse(.headTooLarge(limit: configuration.headBytesMax), context)
        case .some: refuse(.malformed, context)
        case nil: context.close(promise: nil)
        }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        switch event {
        case is ChannelShouldQuiesceEvent:
            closesAfterAnswer = true
            if requestsInFlight == 0 { context.close(promise: nil) }
        case ChannelEvent.inputClosed:
            hasClientLeft = true
            switch state {
            case .refused, .ended: return
            case .awaitingFirstHead, .checkingHealth, .upgrading, .serving, .queuedUpgrade: break
            }
            if requestsInFlight == 0 { return context.close(promise: nil) }
            context.fireUserInboundEventTriggered(event)
        default:
            context.fireUserInboundEventTriggered(event)
        }
    }

    private func serve(_ head: HTTPRequestHead, _ context: ChannelHandlerContext) {
        do {
            try context.pipeline.syncOperations.addHandler(HTTP1ToHTTPServerCodec(secure: false))
            let channel = try NIOAsyncChannel<HTTPRequestPart, HTTPResponsePart>(
                wrappingChannelSynchronously: context.channel, configuration: .init(isOutboundHalfClosureEnabled: true))
            outcome.succeed(.http(channel))
        } catch {
            return context.close(promise: nil)
        }
        state = .serving
        // A proxy that reuses connections would otherwise leave a sleeping task behind most WebSockets.
        if configuration.proxies.contains(peer) { closesAfterAnswer = true }
        passOn(head, context)
    }

    private func passOn(_ head: HTTPRequestHead, _ context: ChannelHandlerContext) {
        let transfer = MediaTransfer(head, bulkPrefixes: configuration.bulkPrefixes)
        if transfer == nil, let length = head.headers.first(name: "Content-Length") {
            guard let length = Int(length), length <= configuration.bodyBytesMax else {
                return refuse(.bodyTooLarge(limit: configuration.bodyBytesMax), context)
            }
        }
        if transfer != nil { MediaTransfer.limitUnsentBytes(of: context.channel) }
        place?.use()
        requestsInFlight += 1
        openHead = head
        bodyBytes = 0
        self.transfer = transfer
        unsentBytes = .max
        // After a request with an unwanted upgrade, the parser takes no further request.
        if head.method == .CONNECT || !head.headers["Upgrade"].isEmpty { closesAfterAnswer = true }
        setDeadline(.roost(transfer == nil ? configuration.handshakeDeadline : configuration.stallDeadline), context)
        if head.awaitsContinue, requestsInFlight == 1 {
            let go = HTTPResponseHead(version: .http1_1, status: .continue)
            context.writeAndFlush(wrapOutboundOut(.head(go)), promise: nil)
        }
        var head = head
        head.headers.replaceOrAdd(name: ClientAddressField.text, value: client(of: head).description)
        context.fireChannelRead(wrapInboundOut(.head(head)))
    }

    // MARK: Responses

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        if case .refused(_, let isWritten) = state, isWritten {
            promise?.fail(ChannelError.outputClosed)
            return
        }
        switch unwrapOutboundIn(data) {
        case .head(var head):
            hasBegunAnswer = true
            if (400..<500).contains(head.status.code) { refusalWork += Limits.refusedFrameWork }
            // The rest of a refused file is not worth reading.
            if transfer != nil, isReadingBody { closesAfterAnswer = true }
            if closesAfterAnswer { head.headers.replaceOrAdd(name: "Connection", value: "close") }
            context.write(wrapOutboundOut(.head(head)), promise: promise)
        case .body(let body):
            transfer?.move(body.readableBytes)
            context.write(data, promise: promise)
        case .end:
            hasBegunAnswer = false
            requestsInFlight -= 1
            let isLast: Bool = closesAfterAnswer && requestsInFlight == 0
            switch state {
            case .serving where isLast, .queuedUpgrade where isLast:
                finish(after: data, promise, context)
            default:
                context.write(data, promise: promise)
                requestOrAnswerEnded(context)
            }
        }
    }

    /// A piece of a file is a part of the response's body. hummingbird's own parts have to be in memory.
    func triggerUserOutboundEvent(context: ChannelHandlerContext, event: Any, promise: EventLoopPromise<Void>?) {
        if let work = event as? AccountWork { return awaitTurn(for: work, promise, context) }
        guard let region = event as? FileRegion else {
            return context.triggerUserOutboundEvent(event, promise: promise)
        }
        write(context: context, data: wrapOutboundOut(.body(.fileRegion(region))), promise: promise)
        context.flush()
    }

    private func requestOrAnswerEnded(_ context: ChannelHandlerContext) {
        if case .refused(let refusal, _) = state { return writeIfDue(refusal, context) }
        if isReadingBody { return }
        let inFlight = transfer == nil ? configuration.answerDeadline : configuration.stallDeadline
        setDeadline(.roost(requestsInFlight == 0 ? configuration.idleDeadline : inFlight), context)
        upgradeIfDue(context)
    }

    /// Answers with `refusal` after the responses to earlier requests, then ends the connection.
    func refuse(_ refusal: HTTPRefusal, _ context: ChannelHandlerContext) {
        switch state {
        case .refused, .ended: return
        case .awaitingFirstHead, .checkingHealth, .upgrading, .serving, .queuedUpgrade: break
        }
        var refusal: HTTPRefusal = refusal
        refusal.headers.add(contentsOf: configuration.origins.headers(for: origin))
        state = .refused(refusal, isWritten: false)
        outcome.succeed(.taken)
        setDeadline(.roost(configuration.answerDeadline), context)
        writeIfDue(refusal, context)
    }

    private func writeIfDue(_ refusal: HTTPRefusal, _ context: ChannelHandlerContext) {
        // A request whose body was refused was itself passed on: do not wait for its response.
        let ownRequests = isReadingBody ? 1 : 0
        guard requestsInFlight <= ownRequests else { return }
        state = .refused(refusal, isWritten: true)
        guard !hasBegunAnswer, requestsInFlight == ownRequests else { return context.close(promise: nil) }
        let (head, body) = refusal.response()
        context.write(wrapOutboundOut(.head(head)), promise: nil)
        context.write(wrapOutboundOut(.body(.byteBuffer(body))), promise: nil)
        finish(after: wrapOutboundOut(.end(nil)), nil, context)
    }

    /// Writes the last part of the last response, then ends the connection so that the client can still read it.
    func finish(after part: NIOAny, _ promise: EventLoopPromise<Void>?, _ context: ChannelHandlerContext) {
        deadline?.cancel()
        deadline = nil
        meter.startLingering(isSendingFile: transfer != nil)
        if transfer != nil { setDeadline(.roost(configuration.stallDeadline), context) }
        let written = promise ?? context.eventLoop.makePromise(of: Void.self)
        written.futureResult.assumeIsolated().whenComplete { [meter] _ in meter.finishedWriting() }
        context.writeAndFlush(part, promise: written)
    }

    // MARK: Deadlines

    func setDeadline(_ amount: TimeAmount, _ context: ChannelHandlerContext) {
        deadline?.cancel()
        deadline = context.eventLoop.assumeIsolated().scheduleTask(in: amount) { [self] in
            deadline = nil
            deadlinePassed(context)
        }
    }

    private func deadlinePassed(_ context: ChannelHandlerContext) {
        switch state {
        case .serving where requestsInFlight > 0 && transfer?.isMoving() == true,
            .queuedUpgrade where requestsInFlight > 0 && transfer?.isMoving() == true:
            // There are new bytes to send, so their number may have grown.
            unsentBytes = .max
            setDeadline(.roost(configuration.stallDeadline), context)
        case .awaitingFirstHead where isIdle: context.close(promise: nil)
        case .awaitingFirstHead, .checkingHealth, .upgrading: refuse(.timeout, context)
        case .serving where isReadingBody: refuse(.timeout, context)
        case .serving, .queuedUpgrade, .refused, .ended:
            guard isSendingFile(context) else { return context.close(promise: nil) }
            setDeadline(.roost(configuration.stallDeadline), context)
        }
    }

    /// Whether a slow client still takes the end of a file, after the whole response was written.
    private func isSendingFile(_ context: ChannelHandlerContext) -> Bool {
        guard transfer != nil, let bytes = context.bufferedBytes else { return false }
        defer { unsentBytes = bytes }
        return bytes > 0 && bytes < unsentBytes
    }
}

extension HTTPRequestHead {
    /// Whether the client waits for `100 Continue` before it sends the body. HTTP/1.0 does not know that status.
    fileprivate var awaitsContinue: Bool {
        version == .http1_1 && headers.first(name: "Expect")?.lowercased() == "100-continue"
    }

    /// The work of the request, in units of `WorkShares`.
    fileprivate var work: Int {
        guard method == .GET || method == .HEAD else { return Limits.changeRequestWork }
        return uri.utf8.starts(with: "/v1/".utf8) ? Limits.requestWork : Limits.fileRequestWork
    }
}

extension HTTPRefusal {
    fileprivate static let pathNotASCII = HTTPRefusal(
        status: .badRequest, code: .badRequest, text: "the path must be ASCII: encode other characters as %XX")

    fileprivate static let tooManyRequests = HTTPRefusal(
        status: .tooManyRequests, code: .rateLimited,
        text: "too many requests from this address: wait for each response before the next request",
        headers: ["Retry-After": "2"])

    fileprivate static let drained = HTTPRefusal(
        status: .serviceUnavailable, code: .unavailable, text: "this node is drained: connect to another node",
        headers: ["Retry-After": "1"])

    fileprivate static let restoring = HTTPRefusal(
        status: .serviceUnavailable, code: .unavailable,
        text: "the server is being restored from a backup: try again later", headers: ["Retry-After": "5"])

    fileprivate static let noRoom = HTTPRefusal(
        status: .serviceUnavailable, code: .overloaded,
        text: "this node has no room for another client from this address: connect to another node",
        headers: ["Retry-After": "5"])
}
