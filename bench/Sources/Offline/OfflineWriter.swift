import Histogram
import NIOCore
import RoostConnection
import RoostCore
import RoostFrames

/// Writes to offline users, one after the other, with a limited number of messages that wait for `sent`.
final class OfflineWriter: ClientSocketDelegate {
    /// A stream and its position.
    private struct Progress {
        let stream: OfflineStream
        var body: LoadBody
        var writtenUpTo: StreamNumber = 0
        var sentUpTo: StreamNumber = 0
        var isStalled = false
        /// When each message in flight was written, by its number modulo the window.
        var writtenAt: [UInt64]

        var isWritten: Bool { writtenUpTo == StreamNumber(clamping: stream.count) }
    }

    private let shard: OfflineShard
    private var streams: [Progress]
    private let indexByStream: [StreamID: Int]
    private var next = 0
    private var onTheirWay = 0
    private var socket: ClientSocket?
    /// Whether the end of the connection is expected.
    private var isClosing = false
    private(set) var isReady = false

    /// The pause before a refused message is sent again, unless the node says how long.
    private static let retryMilliseconds: Int64 = 200

    init(streams: [OfflineStream], shard: OfflineShard) {
        self.shard = shard
        let window = shard.window
        self.streams = streams.map {
            Progress(
                stream: $0, body: LoadBody(pair: $0.index, count: shard.bytes, seed: $0.stream.rawValue, form: .bytes),
                writtenAt: [UInt64](repeating: 0, count: window))
        }
        indexByStream = Dictionary(uniqueKeysWithValues: streams.enumerated().map { ($1.stream, $0) })
    }

    func opened(_ socket: ClientSocket) {
        self.socket = socket
        socket.send(.hello(.init(window: Limits.windowMax, client: "roost-bench")))
    }

    func start() {
        fill()
        socket?.flush()
    }

    func close() {
        isClosing = true
        socket?.close()
    }

    func received(_ frame: ServerFrame, on socket: ClientSocket) {
        switch frame {
        case .welcome: isReady = true
        case .sent(_, let stream, let upTo, _): sent(stream, upTo: upTo)
        case .error(let error): refused(error)
        case .accepted, .message, .receipt, .state, .pong, .drained, .bye, .presence, .groupReceipt, .typing, .read,
            .request:
            break
        }
    }

    func readCycleEnded(on socket: ClientSocket) {
        fill()
    }

    func ended(_ end: SocketEnd, on socket: ClientSocket) {
        self.socket = nil
        guard !isClosing else { return }
        shard.counts.disconnects += 1
        shard.counts.closeReasons["writer: \(end)", default: 0] += 1
    }

    private func sent(_ stream: StreamID, upTo: StreamNumber) {
        guard let index = indexByStream[stream] else { return }
        let upTo = min(upTo, streams[index].writtenUpTo)
        guard upTo > streams[index].sentUpTo else { return }
        let now = NIODeadline.now().uptimeNanoseconds
        for number in streams[index].sentUpTo.next...upTo {
            let at = streams[index].writtenAt[Int(number.rawValue) % streams[index].writtenAt.count]
            shard.sentLatency.record((now - at) / 1000)
        }
        let count = streams[index].sentUpTo.distance(to: upTo)
        streams[index].sentUpTo = upTo
        onTheirWay -= count
        shard.counts.sent += count
    }

    private func fill() {
        guard let socket else { return }
        let now = NIODeadline.now().uptimeNanoseconds
        var passed = 0
        while onTheirWay < shard.window, passed < streams.count {
            let index = next
            next = (next + 1) % streams.count
            guard !streams[index].isWritten, !streams[index].isStalled else {
                passed += 1
                continue
            }
            passed = 0
            onTheirWay += 1
            streams[index].writtenUpTo = streams[index].writtenUpTo.next
            let number = streams[index].writtenUpTo
            streams[index].writtenAt[Int(number.rawValue) % streams[index].writtenAt.count] = now
            write(index, number, isRetry: false, to: socket)
        }
    }

    private func write(_ index: Int, _ number: StreamNumber, isRetry: Bool, to socket: ClientSocket) {
        socket.send(
            .send(
                .init(
                    to: streams[index].stream.to, stream: streams[index].stream.stream, number: number,
                    body: streams[index].body.body(number: number), isRetry: isRetry)))
    }

    /// Sends a refused message and all later ones again, like any client.
    private func refused(_ error: ErrorFrame) {
        shard.counts.refusals["\(error.code)", default: 0] += 1
        guard let index = indexByStream[error.stream], !streams[index].isStalled else { return }
        streams[index].isStalled = true
        let wait = max(OfflineWriter.retryMilliseconds, Int64(clamping: error.retryAfterMilliseconds))
        let bound = NIOLoopBound(self, eventLoop: shard.eventLoop)
        shard.eventLoop.scheduleTask(in: .milliseconds(wait)) { bound.value.retry(index) }
    }

    private func retry(_ index: Int) {
        streams[index].isStalled = false
        guard let socket else { return }
        if streams[index].sentUpTo < streams[index].writtenUpTo {
            for number in streams[index].sentUpTo.next...streams[index].writtenUpTo {
                write(index, number, isRetry: true, to: socket)
            }
        }
        fill()
        socket.flush()
    }
}
