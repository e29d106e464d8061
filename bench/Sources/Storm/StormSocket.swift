import NIOCore
import RoostConnection
import RoostCore
import RoostFrames

/// A device whose node dies. It sends no acks before that, so its messages are still pending afterwards.
final class StormSocket: ClientSocketDelegate {
    private let pool: ReconnectPool
    private let index: Int
    private let token: String
    private var socket: ClientSocket?
    private var endedAt: UInt64?
    private var attempts = 0
    private var due: [StreamKey: StreamNumber] = [:]

    /// The longest reconnect delay of the protocol.
    private static let waitMillisecondsMax = 30_000

    init(index: Int, token: String, pool: ReconnectPool) {
        self.index = index
        self.token = token
        self.pool = pool
    }

    func connect(to node: NodeAddress) -> EventLoopFuture<Void> {
        openSocket(for: self, to: node, token: token, on: pool.eventLoop, receiveBufferBytes: 512) { $0.opened($1) }
    }

    /// Sends a ping, because the node closes silent connections.
    func ping() {
        socket?.send(.ping(nonce: UInt64(index)))
        socket?.flush()
    }

    func close() {
        socket?.close()
    }

    private func opened(_ socket: ClientSocket) {
        self.socket = socket
        socket.send(.hello(.init(window: Limits.windowMax, client: "roost-bench")))
    }

    func received(_ frame: ServerFrame, on socket: ClientSocket) {
        switch frame {
        case .welcome: if let endedAt { pool.welcomed(after: endedAt) }
        case .drained:
            if let endedAt { pool.drained(after: endedAt) } else { pool.counts.ready += 1 }
        case .message(let message):
            guard endedAt != nil else { return }
            pool.counts.messages += 1
            due[message.key] = message.number
        case .accepted, .sent, .receipt, .state, .error, .pong, .bye, .presence, .groupReceipt, .typing, .read,
            .request:
            break
        }
    }

    func readCycleEnded(on socket: ClientSocket) {
        for (key, upTo) in due { socket.send(.ack(key, upTo: upTo)) }
        due = [:]
    }

    func ended(_ end: SocketEnd, on socket: ClientSocket) {
        self.socket = nil
        guard !pool.isClosing else { return }
        if endedAt == nil {
            endedAt = NIODeadline.now().uptimeNanoseconds
            pool.ended()
        } else {
            pool.counts.failures["\(end)", default: 0] += 1
        }
        tryAgain()
    }

    /// Reconnects after a random delay: first within the spread, then within half a second, one, two, …
    private func tryAgain() {
        let growth = 500 << min(max(0, attempts - 1), 6)
        let wait = attempts == 0 ? pool.spreadMilliseconds : min(StormSocket.waitMillisecondsMax, growth)
        let node = pool.next[(index + attempts) % pool.next.count]
        attempts += 1
        let bound = NIOLoopBound(self, eventLoop: pool.eventLoop)
        pool.eventLoop.scheduleTask(in: .milliseconds(Int64.random(in: 0...Int64(wait)))) {
            bound.value.attempt(node)
        }
    }

    private func attempt(_ node: NodeAddress) {
        pool.counts.attempts += 1
        let bound = NIOLoopBound(self, eventLoop: pool.eventLoop)
        connect(to: node).whenFailure { error in
            bound.value.pool.counts.failures["\(error)", default: 0] += 1
            bound.value.tryAgain()
        }
    }
}
