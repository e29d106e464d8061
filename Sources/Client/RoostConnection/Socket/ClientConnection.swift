import NIOCore
import NIOPosix
import RoostFrameCodec
import RoostFrames

/// A ``ClientSocket`` for async code: frames arrive as a sequence, and any task can send.
public final class ClientConnection: Sendable {
    /// An event of the connection.
    public enum Event: Equatable, Sendable {
        /// The node sent a frame.
        case frame(ServerFrame)
        /// The connection has ended. This is the last event.
        case ended(SocketEnd)
    }

    /// All events in order, for one reader. Unread events are buffered without a limit, so do not use this for
    /// benchmarks.
    public let events: AsyncStream<Event>

    private let socket: NIOLoopBound<ClientSocket>
    private let eventLoop: any EventLoop

    private init(socket: NIOLoopBound<ClientSocket>, eventLoop: any EventLoop, events: AsyncStream<Event>) {
        self.socket = socket
        self.eventLoop = eventLoop
        self.events = events
    }

    /// Connects and upgrades to WebSocket. The caller must send the first frame, `hello`.
    public static func connect(
        _ options: ClientSocket.Options, group: any EventLoopGroup = MultiThreadedEventLoopGroup.singleton
    ) async throws(ClientError) -> ClientConnection {
        let loop = group.next()
        let (events, continuation) = AsyncStream.makeStream(of: Event.self)
        let opened = loop.makePromise(of: NIOLoopBound<ClientSocket>.self)
        ClientSocket.connect(options, on: loop) { socket in
            opened.succeed(NIOLoopBound(socket, eventLoop: loop))
            return EventForwarder(continuation)
        }
        .whenFailure { opened.fail($0) }
        do {
            return ClientConnection(socket: try await opened.futureResult.get(), eventLoop: loop, events: events)
        } catch let error as ClientError {
            throw error
        } catch {
            throw .unreachable(url: options.address.description, reason: connectionFailure(error))
        }
    }

    /// Sends a frame. Frames from one task are sent in the order of the calls. After the end of the connection they are
    /// dropped.
    public func send(_ frame: ClientFrame) {
        eventLoop.execute { [socket] in
            socket.value.send(frame)
            socket.value.flush()
        }
    }

    /// Sends raw bytes, which may be invalid.
    public func send(encoded bytes: [UInt8]) {
        eventLoop.execute { [socket] in
            socket.value.send(encoded: bytes)
            socket.value.flush()
        }
    }

    /// Closes the connection properly. The end arrives as the last event.
    public func close() {
        eventLoop.execute { [socket] in socket.value.close() }
    }

    /// Closes the connection without a close frame.
    public func abort() {
        eventLoop.execute { [socket] in socket.value.abort() }
    }

    /// Stops or restarts reading from the socket, to simulate a client that does not read.
    public func setReading(_ isOn: Bool) {
        eventLoop.execute { [socket] in socket.value.setReading(isOn) }
    }
}

/// Forwards the delegate's calls to a stream.
private final class EventForwarder: ClientSocketDelegate {
    private let continuation: AsyncStream<ClientConnection.Event>.Continuation

    init(_ continuation: AsyncStream<ClientConnection.Event>.Continuation) {
        self.continuation = continuation
    }

    func received(_ frame: ServerFrame, on socket: ClientSocket) {
        continuation.yield(.frame(frame))
    }

    func readCycleEnded(on socket: ClientSocket) {}

    func ended(_ end: SocketEnd, on socket: ClientSocket) {
        continuation.yield(.ended(end))
        continuation.finish()
    }
}
