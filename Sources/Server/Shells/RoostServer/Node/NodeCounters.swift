import Metrics
import RoostAPI
import RoostFrames
import RoostTransport
import Synchronization

/// The node's counters. Counting is an atomic addition and safe on any thread.
final class NodeCounters: Sendable {
    private let connections = Counter(label: "roost_client_connections_total")
    private let connectionsOpen = Meter(label: "roost_client_connections_open")
    private let connectionsCrowdedOut = Counter(label: "roost_client_connections_crowded_out_total")
    private let clientsDelayed = Counter(label: "roost_client_delays_total")
    private let addressesBlocked = Counter(label: "roost_client_addresses_blocked_total")
    private let messages = Atomic<Int>(0)
    private let clientsStalled = Counter(label: "roost_client_connections_stalled_total")
    private let framesReceived: [Counter]
    private let framesSent: [Counter]
    private let framesRefused = Counter(label: "roost_client_frames_refused_total")
    private let errors: [ErrorCode: Counter]
    private let peerVersionsRefused = Counter(label: "roost_peer_version_refusals_total")
    private let peersRefused = Counter(label: "roost_peer_refusals_total")
    private let peerMessages: Counter = Counter(label: "roost_peer_messages_sent_total")
    private let records: Counter = Counter(label: "roost_log_records_total")

    init() {
        framesReceived = NodeCounters.counters("roost_client_frames_received_total", ClientFrame.kinds)
        framesSent = NodeCounters.counters("roost_client_frames_sent_total", ServerFrame.kinds)
        errors = Dictionary(
            uniqueKeysWithValues: ErrorCode.allCases.map {
                ($0, Counter(label: "roost_client_errors_total", dimensions: [("code", "\($0)")]))
            })
    }

    /// One counter per kind, in the order of the kinds, so that counting a frame needs no lookup.
    private static func counters(_ label: String, _ kinds: [String]) -> [Counter] {
        kinds.map { Counter(label: label, dimensions: [("kind", $0)]) }
    }

    func connectionOpened() {
        connections.increment()
        connectionsOpen.increment()
    }

    func connectionClosed() {
        connectionsOpen.decrement()
    }

    func count(_ event: ClientPortEvent) {
        switch event {
        case .crowdedOut(let count): connectionsCrowdedOut.increment(by: Int64(count))
        case .delayed: clientsDelayed.increment()
        case .addressBlocked: addressesBlocked.increment()
        }
    }

    /// The messages that clients have sent since the start.
    var messagesReceived: Int { messages.load(ordering: .relaxed) }

    /// A client was disconnected because it did not read what it was sent.
    func clientStalled() {
        clientsStalled.increment()
    }

    func received(_ frame: ClientFrame) {
        framesReceived[frame.kind].increment()
        if case .send = frame { messages.wrappingAdd(1, ordering: .relaxed) }
    }

    func sent(_ frame: ServerFrame) {
        framesSent[frame.kind].increment()
        if case .error(let error) = frame { errors[error.code]?.increment() }
    }

    func add(peerMessages: Int, records: Int) {
        if peerMessages > 0 { self.peerMessages.increment(by: peerMessages) }
        if records > 0 { self.records.increment(by: records) }
    }

    func frameRefused() {
        framesRefused.increment()
    }

    /// A hello offered no version that this program supports.
    func peerVersionRefused() {
        peerVersionsRefused.increment()
    }

    func peerRefused() {
        peersRefused.increment()
    }

    func requestLimited(_ kind: RequestLimits.Kind) {
        Counter(label: "roost_http_requests_limited_total", dimensions: [("kind", kind.rawValue)]).increment()
    }

    func datagramDropped(_ reason: String) {
        Counter(label: "roost_gossip_datagrams_dropped_total", dimensions: [("reason", reason)]).increment()
    }
}

extension ClientFrame {
    fileprivate static let kinds = [
        "hello", "send", "ack", "read", "query", "ping", "watch", "typing", "receiptsKnown",
    ]

    /// The index in ``kinds``.
    fileprivate var kind: Int {
        switch self {
        case .hello: 0
        case .send: 1
        case .ack: 2
        case .read: 3
        case .query: 4
        case .ping: 5
        case .watch: 6
        case .typing: 7
        case .receiptsKnown: 8
        }
    }
}

extension ServerFrame {
    fileprivate static let kinds = [
        "welcome", "accepted", "sent", "message", "receipt", "state", "error", "pong", "drained", "bye", "presence",
        "groupReceipt", "typing", "read", "request",
    ]

    /// The index in ``kinds``.
    fileprivate var kind: Int {
        switch self {
        case .welcome: 0
        case .accepted: 1
        case .sent: 2
        case .message: 3
        case .receipt: 4
        case .state: 5
        case .error: 6
        case .pong: 7
        case .drained: 8
        case .bye: 9
        case .presence: 10
        case .groupReceipt: 11
        case .typing: 12
        case .read: 13
        case .request: 14
        }
    }
}
