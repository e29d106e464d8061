import NIOCore
import RoostConnection
import RoostSession

/// Everything that can happen to a chat. Events are handled in the order in which they happened.
enum ChatEvent: Sendable {
    /// A line was entered.
    case line(String)
    /// Keys were pressed; the view turns them into lines.
    case keys([UInt8])
    /// The input has ended.
    case inputEnded
    /// The terminal was resized.
    case resized
    /// The process received a signal to end.
    case quit
    /// A connection is open.
    case opened(ChatLink)
    /// The frames of one read cycle.
    case frames([ServerFrame])
    /// The connection ended or could not be opened.
    case ended(SocketEnd)
    /// A file was transferred, or a part of it.
    case transfer(TransferEvent)
    /// A request over HTTP was answered.
    case answered([ChatNews])
    /// It is time to reconnect.
    case connect
    /// The machine's deadline or the end of the linger time has passed.
    case wake
}

/// Sends on a socket from outside its event loop.
struct ChatLink: Sendable {
    private let socket: NIOLoopBound<ClientSocket>
    private let eventLoop: any EventLoop

    init(_ socket: ClientSocket) {
        eventLoop = socket.eventLoop
        self.socket = NIOLoopBound(socket, eventLoop: eventLoop)
    }

    func send(_ frames: [ClientFrame]) {
        eventLoop.execute {
            for frame in frames { socket.value.send(frame) }
            socket.value.flush()
        }
    }

    func abort() {
        eventLoop.execute { socket.value.abort() }
    }

    func close() {
        eventLoop.execute { socket.value.close() }
    }
}

/// Collects the frames of a read cycle, so that one fsync stores them and they are acknowledged together.
final class ChatReceiver: ClientSocketDelegate {
    private let events: AsyncStream<ChatEvent>.Continuation
    private var frames: [ServerFrame] = []

    init(_ events: AsyncStream<ChatEvent>.Continuation) {
        self.events = events
    }

    func received(_ frame: ServerFrame, on socket: ClientSocket) {
        frames.append(frame)
    }

    func readCycleEnded(on socket: ClientSocket) {
        handOver()
    }

    func ended(_ end: SocketEnd, on socket: ClientSocket) {
        handOver()
        events.yield(.ended(end))
    }

    private func handOver() {
        guard !frames.isEmpty else { return }
        events.yield(.frames(frames))
        frames = []
    }
}
