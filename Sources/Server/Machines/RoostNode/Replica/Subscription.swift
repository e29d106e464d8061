import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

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
    /// Per stream, a number that the session waits for and that this replica lacks. Later messages are not pushed.
    private(set) var gaps: [StreamKey: StreamNumber] = [:]

    /// One stream's part of the window.
    struct Flow: Equatable, Sendable {
        var pushed: StreamNumber
        var acknowledged: StreamNumber
    }

    var name: SessionName { SessionName(node: gateway, session: session) }

    /// Tells the session if the token that it logged in with is no longer valid for its device.
    func reportChangedToken(in account: Account, into actions: inout [ShardAction]) {
        if let mark = account.tokenMark(of: device), mark != tokenMark { actions.reply(.tokenChanged, to: self) }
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

    /// Notes that the session waits for a message that this replica lacks. It has dropped the later ones, so they no
    /// longer use the window. Otherwise a gap that nobody fills would hold up all other streams.
    mutating func noteGap(in key: StreamKey, at number: StreamNumber) {
        guard let flow = flows[key], flow.pushed >= number else { return }
        let kept = max(number.previous, flow.acknowledged)
        outstanding.remove(messages: kept.distance(to: flow.pushed))
        flows[key] = kept > flow.acknowledged ? Flow(pushed: kept, acknowledged: flow.acknowledged) : nil
        gaps[key] = number
    }

    /// Whether the session would drop this message. It is `mutating` to avoid a copy for every message.
    mutating func isBehindGap(_ due: Mailbox.DueMessage) -> Bool {
        !gaps.isEmpty && gaps[due.key].map { due.watermark < $0 && $0 < due.message.number } == true
    }

    /// Starts over, for messages that the cursor has passed without pushing them. Nothing is pushed twice, because
    /// ``flows`` has what was pushed.
    mutating func rewind() { cursor = 0 }

    /// Removes from the count what the device has stored.
    mutating func acknowledge(_ key: StreamKey, upTo: StreamNumber) {
        if !gaps.isEmpty, let gap = gaps[key], upTo >= gap {
            gaps[key] = nil
            rewind()
        }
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

extension [ShardAction] {
    mutating func reply(_ kind: GatewayReply.Kind, token: GatewayToken, to peer: NodeID) {
        append(.send(peer, .reply(GatewayReply(token: token, kind: kind))))
    }

    mutating func reply(_ kind: GatewayReply.Kind, to subscription: Subscription) {
        reply(kind, token: subscription.session, to: subscription.gateway)
    }
}
