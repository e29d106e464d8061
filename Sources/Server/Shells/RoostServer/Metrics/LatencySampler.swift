import Metrics
import RoostCore
import RoostFrames
import RoostMessages
import RoostTransport

/// Times some of one shard's messages: all of them while it is quiet, and a few hundred a second under load.
struct LatencySampler {
    /// A message that waits for its `sent`.
    private struct Probe {
        let session: GatewayToken
        let to: Address
        let stream: StreamID
        let number: StreamNumber
        let start: Instant
    }

    private static let gap = TimeSpan.milliseconds(5)
    /// Many probes wait at once. With one, slow messages would be counted less often than fast ones.
    private static let placeBits: UInt64 = 10
    private static let probeLifetime = TimeSpan.seconds(60)
    private static let deliveriesSkipped: Int = 63

    private let sentTimes = Timer(label: "roost_sent_seconds")
    private let deliveryTimes = Timer(label: "roost_delivery_seconds")
    private var probes: [Probe?] = Array(repeating: nil, count: 1 << Int(placeBits))
    private var nextProbe = Instant.zero
    private var lastDelivery: WallTime = 0
    private var deliveriesToSkip: Int = 0

    private static func place(of session: GatewayToken) -> Int {
        Int((session.rawValue &* 0x9E37_79B9_7F4A_7C15) >> (64 - placeBits))
    }

    mutating func received(_ frames: [ClientFrame], from session: GatewayToken, now: Instant) {
        guard now >= nextProbe else { return }
        let place: Int = Self.place(of: session)
        if let start = probes[place]?.start, now.since(start) < Self.probeLifetime { return }
        for case .send(let send) in frames {
            guard !send.isRetry, let to = Address(send.to) else { return }
            probes[place] = Probe(session: session, to: to, stream: send.stream, number: send.number, start: now)
            nextProbe = now + Self.gap
            return
        }
    }

    mutating func confirmed(to: Address, stream: StreamID, upTo: StreamNumber, of session: GatewayToken) {
        let place: Int = Self.place(of: session)
        guard probes[place]?.session == session, let probe = probes[place], probe.number <= upTo,
            probe.stream == stream || probe.stream == 0, probe.to == to
        else { return }
        probes[place] = nil
        sentTimes.record(span: Instant.now.since(probe.start))
    }

    /// After a refusal, the client decides how long the message takes.
    mutating func forget(_ session: GatewayToken) {
        let place: Int = Self.place(of: session)
        if probes[place]?.session == session { probes[place] = nil }
    }

    /// Notes a message for a device that was connected when it was sent. The time includes the error of two clocks.
    mutating func delivered(sentAt: WallTime) {
        deliveriesToSkip -= 1
        guard deliveriesToSkip < 0 else { return }
        let now: WallTime = WallClock.now
        deliveriesToSkip = now.since(lastDelivery) < Self.gap ? Self.deliveriesSkipped : 0
        lastDelivery = now
        deliveryTimes.record(span: now.since(sentAt))
    }
}

extension Timer {
    func record(span: TimeSpan) {
        recordNanoseconds(Int64(clamping: span.nanoseconds))
    }
}
