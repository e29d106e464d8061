import NIOCore
import RoostConnection

/// The sockets of one process of `storm`, and their counters. Everything runs on its event loop.
final class ReconnectPool {
    let eventLoop: any EventLoop
    let next: [NodeAddress]
    let spreadMilliseconds: Int
    var counts = StormMessage()
    /// Whether the end of a connection is expected.
    private(set) var isClosing = false
    private var sockets: [StormSocket] = []
    private var welcomedMicroseconds: [UInt64] = []
    private var drainedMicroseconds: [UInt64] = []
    private var firstEndedAt: UInt64?
    private var lastDrainedAt: UInt64 = 0
    private var gauge: GeneratorGauge?
    private var pings: RepeatedTask?

    private static let pingInterval = TimeAmount.seconds(30)

    init(eventLoop: any EventLoop, next: [NodeAddress], spreadMilliseconds: Int) {
        self.eventLoop = eventLoop
        self.next = next
        self.spreadMilliseconds = spreadMilliseconds
    }

    /// Sends pings from all sockets, as the protocol demands.
    func startPings() {
        let bound = NIOLoopBound(self, eventLoop: eventLoop)
        pings = eventLoop.scheduleRepeatedTask(
            initialDelay: ReconnectPool.pingInterval, delay: ReconnectPool.pingInterval
        ) {
            _ in
            for socket in bound.value.sockets { socket.ping() }
        }
    }

    func add(_ device: Credentials) -> StormSocket {
        let socket = StormSocket(index: sockets.count, token: device.token, pool: self)
        sockets.append(socket)
        return socket
    }

    func ended() {
        counts.ended += 1
        guard firstEndedAt == nil else { return }
        firstEndedAt = NIODeadline.now().uptimeNanoseconds
        gauge = GeneratorGauge(servers: [])
    }

    func welcomed(after endedAt: UInt64) {
        counts.welcomed += 1
        welcomedMicroseconds.append((NIODeadline.now().uptimeNanoseconds - endedAt) / 1000)
    }

    func drained(after endedAt: UInt64) {
        counts.drained += 1
        lastDrainedAt = NIODeadline.now().uptimeNanoseconds
        drainedMicroseconds.append((lastDrainedAt - endedAt) / 1000)
    }

    /// The measurements, once all sockets are drained again.
    var outcome: StormOutcome? {
        guard counts.drained >= sockets.count, let firstEndedAt, let gauge else { return nil }
        return StormOutcome(
            welcomedMicroseconds: welcomedMicroseconds, drainedMicroseconds: drainedMicroseconds,
            firstEndedNanoseconds: firstEndedAt, lastDrainedNanoseconds: lastDrainedAt, generator: gauge.use)
    }

    func close() {
        isClosing = true
        pings?.cancel()
        for socket in sockets { socket.close() }
    }
}
