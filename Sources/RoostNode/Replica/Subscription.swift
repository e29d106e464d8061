import RoostCore

/// A client session that a replica pushes to.
struct Subscription: Equatable, Sendable {
    /// The session's node.
    var gateway: NodeID
    /// The session's token on that node.
    var session: GatewayToken
    /// Orders the sessions of one device: the highest number wins.
    var sessionNumber: SessionNumber
    let device: DeviceID
    var mode: ReplicaRequest.Subscribe.Mode
    var window: Int
    /// Identifies the token that the session logged in with.
    var tokenMark: UInt64
    /// The arrival number up to which everything has been pushed or skipped.
    var cursor: UInt64 = 0
    /// Whether bodies are being read from the log. Nothing later is pushed meanwhile.
    var isReading = false
    /// Per stream, the messages that were pushed in this session and not acked yet.
    var flows: [StreamKey: Flow] = [:]
    /// The total over ``flows``, and the bytes pushed by this replica.
    var outstanding = DeliveryLoad()

    /// One stream's part of the window.
    struct Flow: Equatable, Sendable {
        var pushed: StreamNumber
        var acknowledged: StreamNumber
    }

    /// Counts a message as pushed. Returns false if the session has it already.
    mutating func push(_ key: StreamKey, number: StreamNumber, bytes: Int) -> Bool {
        // One search for most messages: the stream is changed in place.
        if let index = flows.index(forKey: key) {
            let pushed = flows.values[index].pushed
            guard number > pushed else { return false }
            outstanding.add(messages: pushed.distance(to: number), bytes: bytes)
            flows.values[index].pushed = number
        } else {
            // Another replica pushes the numbers between the watermark and this one. They take no room here.
            outstanding.add(messages: 1, bytes: bytes)
            flows[key] = Flow(pushed: number, acknowledged: number.previous)
        }
        return true
    }

    /// Removes from the count what the device has stored.
    mutating func acknowledge(_ key: StreamKey, upTo: StreamNumber) {
        guard let flow = flows[key], upTo > flow.acknowledged else { return }
        let stored = min(upTo, flow.pushed)
        outstanding.remove(messages: flow.acknowledged.distance(to: stored))
        if stored == flow.pushed {
            flows.removeValue(forKey: key)
        } else {
            flows[key] = Flow(pushed: flow.pushed, acknowledged: stored)
        }
    }
}
