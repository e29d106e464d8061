import NIOCore
import NIOPosix
import RoostConnection
import RoostFrames
import Synchronization

/// A socket for an actor. Frames that arrive during one transaction are collected for the next.
final class Link: ClientSocketDelegate, Sendable {
    struct Input {
        var frames: [ServerFrame] = []
        var end: SocketEnd?
    }

    /// With this number of frames waiting, the socket is not read.
    private static let framesMax = 1024

    /// Has an element whenever there may be input.
    let signals: AsyncStream<Void>
    private let signal: AsyncStream<Void>.Continuation
    private let input = Mutex(Input())
    /// The reason in `bye`. The close frame after it has the same text for all reasons.
    private let farewell: Mutex<String?> = Mutex(nil)
    private let socket: NIOLoopBound<ClientSocket>

    private init(_ socket: ClientSocket) {
        self.socket = NIOLoopBound(socket, eventLoop: socket.eventLoop)
        (signals, signal) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    static func open(_ address: NodeAddress, token: String) async throws -> Link {
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        let opened = loop.makePromise(of: Link.self)
        ClientSocket.connect(ClientSocket.Options(address: address, token: token), on: loop) { socket in
            let link = Link(socket)
            opened.succeed(link)
            return link
        }
        .whenFailure { opened.fail($0) }
        return try await opened.futureResult.get()
    }

    func take() -> Input {
        let taken = input.withLock { exchange(&$0, with: Input()) }
        if taken.frames.count >= Link.framesMax { withSocket { $0.setReading(true) } }
        return taken
    }

    func send(_ frames: [ClientFrame]) {
        guard !frames.isEmpty else { return }
        withSocket { socket in
            for frame in frames { socket.send(frame) }
            socket.flush()
        }
    }

    func close() { withSocket { $0.close() } }

    func abort() { withSocket { $0.abort() } }

    private func withSocket(_ work: @escaping @Sendable (ClientSocket) -> Void) {
        socket.eventLoop.execute { work(self.socket.value) }
    }

    // MARK: On the event loop

    func received(_ frame: ServerFrame, on socket: ClientSocket) {
        if case .bye(let reason, _) = frame { farewell.withLock { $0 = reason } }
        let count = input.withLock {
            $0.frames.append(frame)
            return $0.frames.count
        }
        if count == Link.framesMax { socket.setReading(false) }
    }

    func readCycleEnded(on socket: ClientSocket) { signal.yield() }

    func ended(_ end: SocketEnd, on socket: ClientSocket) {
        let reason: String? = end.code == .goingAway ? farewell.withLock { $0 } : nil
        input.withLock { $0.end = reason.map { .closed(code: CloseCode.goingAway.rawValue, reason: $0) } ?? end }
        signal.yield()
        signal.finish()
    }
}
