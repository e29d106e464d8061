import RoostCore
import RoostFrameCodec
import RoostServerCore

/// The clock, the log and the sockets of a fuzzed machine.
struct FuzzShell {
    /// No simulation has this many segments.
    private static let segment: UInt32 = 1_000_000

    var now: Instant
    private(set) var isLogFailing = false
    var encoding = ClientEncoding.proto
    /// The bytes that the machine has sent and logged.
    var outputBytes = 0
    private var echoesLeft = 0
    private var bodies: [[UInt8]] = []

    init(now: Instant) {
        self.now = now
    }

    mutating func apply(_ options: FrameSequence.Options) {
        isLogFailing = options.contains(.failingLog)
        // Echoes could go on for ever.
        echoesLeft = options.contains(.echoingPeers) ? 48 : 0
    }

    /// Whether the next message to another node comes back.
    mutating func echoes() -> Bool {
        echoesLeft -= 1
        return echoesLeft >= 0
    }

    mutating func append(_ record: LogRecord) -> LogLocation {
        outputBytes += record.head.count + record.body.count
        bodies.append(record.body)
        return LogLocation(segment: FuzzShell.segment, blockOffset: 64, index: UInt32(bodies.count - 1))
    }

    /// Samples come without their log, so all their bodies are the same.
    func body(at location: LogLocation) -> [UInt8]? {
        guard !isLogFailing else { return nil }
        return location.segment == FuzzShell.segment ? bodies[Int(location.index)] : MessageContent(body: [1]).bytes
    }
}
